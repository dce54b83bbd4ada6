import { toProblem } from "../../../base/mod.ts";
import type { Store } from "../../../store/mod.ts";
import type { AgentPorts } from "../context/agent_ports.ts";
import { saysRestart } from "../members/heartbeat_words.ts";
import type { Heartbeat } from "./heartbeat.ts";
import type { Isolation } from "./isolation.ts";

/** An agent does not stay longer for it: who ends it waits. */
const tellMsMax = 5_000;

/**
 * Once the agent is told to end, tells the other hosts if it only restarts: they leave its programs here for a while. In doubt
 * it says nothing, and they take the host for what it looks like. If it does not restart and its heartbeat still says so, as for a
 * moment after an upgrade, it takes that back.
 *
 * @param end Is given when the agent is told to end.
 * @param ended Is given whenever it ends, for whatever reason.
 */
export async function tellRestart(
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
    // Where the host goes down, whoever is asked may be gone already.
    const restarts = await isRestart().catch(() => false);
    try {
      if (restarts) {
        await heartbeat.beatBeforeRestart();
        logger.log("info", "The agent restarts: other hosts know, and wait for it");
      } else if (saysRestart(await store.heartbeat(host))) await heartbeat.beat();
    } catch (error) {
      const { what, why } = toProblem(error, "tell other hosts whether the agent restarts");
      logger.log("warning", what, { why });
    }
  };
  await Promise.race([tell(), clock.sleep(tellMsMax, early.signal).catch(() => {})]);
  early.abort();
}

function given(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve();
    signal.addEventListener("abort", () => resolve(), { once: true });
  });
}
