import { ProblemError } from "../../../base/mod.ts";
import type { AgentContext } from "../context/agent_context.ts";
import type { Controller } from "../controllers/controller.ts";

/**
 * Writes the heartbeat, which also detects unreachable shared storage. This controller is never paused and must wait for no other I/O:
 * if the heartbeat is late, the host stops its exclusive instances, and other hosts may take them over.
 */
export function heartbeatController(
  { clock, heartbeat, isolation, logger }: AgentContext,
): Controller {
  return {
    name: "heartbeat",
    action: "write the heartbeat",
    interval: { ms: 2_000 },
    runsWhileIsolated: true,
    async reconcile() {
      if (isolation.isUnreachable) return await isolation.tryReconnect(() => heartbeat.beat());
      const beganMs = clock.monotonicMs();
      await heartbeat.beat().catch((error) => {
        if (error instanceof ProblemError) isolation.heartbeatFailed(error.problem, beganMs);
        logger.log("warning", "The heartbeat could not be written", { error: String(error) });
      });
    },
  };
}
