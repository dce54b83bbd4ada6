import { ProblemError, toProblem } from "../../base/mod.ts";
import { type ClaimReview, reviewClaims } from "../claims/forgotten_claims.ts";
import type { Deployer } from "../deploy/deployer.ts";
import type { Isolation } from "../fencing/isolation.ts";
import { tellLostTables } from "./lost_tables.ts";
import type { ReconcileContext } from "./reconcile_context.ts";

const beatEveryMs = 2_000;

/** Claims and listeners are looked at every so many beats. */
const beatsPerLook = 30;

/** So are the rules of ports that are open to some alone. */
const beatsPerTables = 10;

/**
 * Writes the heartbeat, which also tells whether the shared state answers; publishes what listens on the host; frees claims
 * that were left by a deploy that was cut short; and finds out that somebody has removed the rules of a port.
 */
export async function keepHouse(
  context: ReconcileContext,
  deployer: Deployer,
  isolation: Isolation,
  signal: AbortSignal,
): Promise<void> {
  const { bus, clock, heartbeat, logger } = context;
  const review: ClaimReview = { forgotten: new Map(), looks: 0 };
  const stop = bus.listen(({ kind }) => {
    if (kind === "graph" || kind === "observed") review.placed = undefined;
  });
  signal.addEventListener("abort", stop, { once: true });
  for (let beat = 1; !signal.aborted; beat++) {
    if (!isolation.problem) {
      try {
        await heartbeat.beat();
      } catch (error) {
        if (error instanceof ProblemError) isolation.consider(error.problem);
        logger.log("warning", "The heartbeat could not be written", { error: String(error) });
      }
    }
    if (!isolation.problem) {
      try {
        if (beat % beatsPerLook === 1) await publishListeners(context);
        if (beat % beatsPerLook === 0) await reviewClaims(context, deployer, review);
        if (beat % beatsPerLook === 0) await context.staleFolders.cleanUp();
        if (beat % beatsPerTables === 0) await tellLostTables(context);
      } catch (error) {
        if (error instanceof ProblemError) isolation.consider(error.problem);
        const { what, why } = toProblem(
          error,
          "look at what is claimed, who listens and whom ports let in",
        );
        logger.log("warning", what, { why });
      }
    }
    await clock.sleep(beatEveryMs, signal).catch(() => {});
  }
}

async function publishListeners(
  { store, host, listeners: sockets }: ReconcileContext,
): Promise<void> {
  const claimed = new Set(
    (await store.claims(host).list()).map(({ kind, key }) => `${kind}/${key}`),
  );
  const listeners = await sockets.find(claimed);
  const before = (await store.listeners(host).read())?.listeners ?? [];
  const keys = (all: readonly { readonly key: string }[]) => all.map(({ key }) => key).join();
  if (keys(before) !== keys(listeners)) await store.listeners(host).write({ listeners });
}
