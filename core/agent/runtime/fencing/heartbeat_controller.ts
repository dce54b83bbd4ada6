import { ProblemError } from "../../../base/mod.ts";
import type { Clock, Logger } from "../../../ports/mod.ts";
import type { Nudge } from "../context/nudge.ts";
import type { Isolation } from "./isolation.ts";

const heartbeatIntervalMs = 2_000;

/** Periodic maintenance runs every 20 s. It shares the heartbeat's timer, so that an idle agent wakes up less often. */
const beatsPerMaintenance = 10;

interface HeartbeatContext {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly heartbeat: { beat(): Promise<unknown> };
}

/**
 * Writes the heartbeat, which also detects unreachable shared storage. This loop must wait for nothing else: if the heartbeat is late, the
 * host stops its exclusive instances, and other hosts may take them over.
 */
export async function runHeartbeat(
  { clock, heartbeat, logger }: HeartbeatContext,
  isolation: Pick<Isolation, "isUnreachable" | "heartbeatFailed">,
  maintenance: Pick<Nudge, "now">,
  signal: AbortSignal,
): Promise<void> {
  for (let beat = 1; !signal.aborted; beat++) {
    const beganMs = clock.monotonicMs();
    try {
      if (!isolation.isUnreachable) await heartbeat.beat();
    } catch (error) {
      if (error instanceof ProblemError) isolation.heartbeatFailed(error.problem, beganMs);
      logger.log("warning", "The heartbeat could not be written", { error: String(error) });
    }
    if (beat % beatsPerMaintenance === 0) maintenance.now();
    await clock.sleep(heartbeatIntervalMs, signal).catch(() => {});
  }
}
