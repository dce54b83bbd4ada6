import { formatEndpoint, toProblem } from "../../../base/mod.ts";
import type { Endpoint, Random, Transports } from "../../../ports/mod.ts";
import type { ItemsContext } from "../../services/items/items_context.ts";
import { NameDesk } from "./name_desk.ts";
import { namesInState } from "./name_sources.ts";
import { serveNames } from "./serve_names.ts";

/** How often it is tried to listen while another program has the port. */
const tryEveryMs = 60_000;

/** Answers names until the signal is given. An agent that cannot does all else. */
export async function keepNames(
  context: ItemsContext,
  { random, transports }: { readonly random: Random; readonly transports: Transports },
  at: Endpoint,
  signal: AbortSignal,
): Promise<void> {
  const { clock, cluster, logger } = context;
  const desk = new NameDesk({ clock, random }, cluster.name, namesInState(context));
  const ended = new Promise<void>((resolve) => {
    if (signal.aborted) resolve();
    signal.addEventListener("abort", () => resolve(), { once: true });
  });
  for (let tries = 0; !signal.aborted; tries++) {
    try {
      const transport = await serveNames(
        { clock, transports },
        at,
        (message, over) => desk.answer(message, over),
      );
      await ended;
      return await transport.close();
    } catch (error) {
      if (tries === 0) {
        const { why, what } = toProblem(error, "listen");
        logger.log("warning", `Cannot answer DNS names on ${formatEndpoint(at)}`, {
          why: why ?? what,
          fix: `Stop the program that uses the port: ss -tulpn 'sport = :${at.port}'`,
        });
      }
      await clock.sleep(tryEveryMs, signal).catch(() => {});
    }
  }
}
