import { toProblem } from "../../../base/mod.ts";
import type { Store } from "../../../store/mod.ts";
import type { AgentPorts } from "../context/agent_ports.ts";
import { announcesRestart } from "../members/heartbeat_words.ts";
import type { Heartbeat } from "./heartbeat.ts";
import type { Isolation } from "./isolation.ts";

/** The maximum time by which the announcement may delay shutdown. */
const announceTimeoutMs = 5_000;

/**
 * At shutdown, announces a restart so that other hosts delay failover. If no restart is certain, withdraws any
 * announcement that an upgrade left in the heartbeat.
 *
 * @param end Aborted when the agent is asked to stop.
 * @param ended Aborted when the agent stops for any reason.
 */
export async function announceRestart(
  { clock, isRestart, logger }: Pick<AgentPorts, "clock" | "isRestart" | "logger">,
  { heartbeat, host, store }: {
    readonly heartbeat: Pick<Heartbeat, "beat" | "beatBeforeRestart">;
    readonly host: string;
    readonly store: Pick<Store, "heartbeat">;
  },
  isolation: Pick<Isolation, "problem">,
  { end, ended }: { readonly end: AbortSignal; readonly ended: AbortSignal },
): Promise<void> {
  if (isRestart === undefined) return;
  await given(ended);
  if (!end.aborted || isolation.problem) return;
  const early = new AbortController();
  const tell = async () => {
    // During a host shutdown, the supervisor may already be gone.
    const restarts = await isRestart().catch(() => false);
    try {
      if (restarts) {
        await heartbeat.beatBeforeRestart();
        logger.log("info", "The agent restarts: other hosts know, and wait for it");
      } else if (announcesRestart(await store.heartbeat(host))) await heartbeat.beat();
    } catch (error) {
      const { what, why } = toProblem(error, "tell other hosts whether the agent restarts");
      logger.log("warning", what, { why });
    }
  };
  await Promise.race([tell(), clock.sleep(announceTimeoutMs, early.signal).catch(() => {})]);
  early.abort();
}

function given(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve();
    signal.addEventListener("abort", () => resolve(), { once: true });
  });
}
