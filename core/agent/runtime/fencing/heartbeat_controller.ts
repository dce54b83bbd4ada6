import { ProblemError } from "../../../base/mod.ts";
import { type AgentContext, formatRfc3339 } from "../context/agent_context.ts";
import type { Controller } from "../controllers/controller.ts";

/** Other hosts are notified only of a lasting failure, so that a single failed write degrades no service. */
const announceAfterMs = 10_000;

/**
 * Writes the heartbeat, which also detects unreachable shared storage. This controller is never paused and must wait for no other I/O:
 * if the heartbeat is late, the host stops its exclusive instances, and other hosts may take them over.
 */
export function heartbeatController(
  { bus, clock, heartbeat, host, isolation, logger, membership }: AgentContext,
): Controller {
  let failing: { readonly sinceMs: number; readonly since: string } | undefined;
  const announce = (beganMs: number): void => {
    const lastedMs = clock.monotonicMs() - beganMs;
    if (heartbeat.problem === undefined && failing === undefined) return;
    failing = heartbeat.problem &&
      (failing ?? { sinceMs: beganMs, since: formatRfc3339(clock.nowMs() - lastedMs) });
    const isLasting = failing && clock.monotonicMs() - failing.sinceMs >= announceAfterMs;
    if (!failing && membership.stateFacts.get(host)?.unwrittenSince !== undefined) {
      bus.publish({ kind: "writable" });
    }
    membership.announceState({ unwrittenSince: isLasting ? failing?.since : undefined });
  };
  return {
    name: "heartbeat",
    action: "write the heartbeat",
    interval: { ms: 2_000 },
    runsWhileIsolated: true,
    async reconcile() {
      const beganMs = clock.monotonicMs();
      if (isolation.isUnreachable) await isolation.tryReconnect(() => heartbeat.beat());
      else {
        await heartbeat.beat().catch((error) => {
          if (error instanceof ProblemError) isolation.heartbeatFailed(error.problem, beganMs);
          logger.log("warning", "The heartbeat could not be written", { error: String(error) });
        });
      }
      announce(beganMs);
    },
  };
}
