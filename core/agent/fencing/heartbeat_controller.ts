import { ProblemError } from "../../base/mod.ts";
import type { Clock, Logger } from "../../ports/mod.ts";
import type { Isolation } from "./isolation.ts";

const heartbeatIntervalMs = 2_000;

interface HeartbeatContext {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly heartbeat: { beat(): Promise<unknown> };
}

/**
 * Writes the heartbeat, which also detects unreachable shared storage. This loop must do nothing else: if the heartbeat is late, the
 * host stops its exclusive instances, and other hosts may take them over.
 */
export async function runHeartbeat(
  { clock, heartbeat, logger }: HeartbeatContext,
  isolation: Pick<Isolation, "problem" | "consider">,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    try {
      if (!isolation.problem) await heartbeat.beat();
    } catch (error) {
      if (error instanceof ProblemError) isolation.consider(error.problem);
      logger.log("warning", "The heartbeat could not be written", { error: String(error) });
    }
    await clock.sleep(heartbeatIntervalMs, signal).catch(() => {});
  }
}
