/**
 * Status: everything that reports on the cluster without changing it. That is `why`, `doctor`, logs and events (`inspect/`), the cluster
 * overview (`overview/`), event summaries, metrics and alerts. Other features contribute through their `StatusSource`.
 */

import type { Feature } from "../../engine/feature.ts";
import type { Kernel } from "../../engine/mod.ts";
import { withoutRebooting } from "../hosts/reboots/round.ts";
import { AlertController } from "./alerts/alert_controller.ts";
import { type StatusDependencies, statusHandlers } from "./operations.ts";
import { OverviewHandler } from "./overview/overview_handler.ts";

export function statusFeature(kernel: Kernel, dependencies: StatusDependencies) {
  const { deployer, heartbeat, isolation } = kernel;
  const board = new OverviewHandler(kernel, {
    guard: (work) => isolation.guard(work),
    isolated: () => isolation.problem,
    unwritten: () => heartbeat.problem,
    refusals: (ref) => deployer.placementFailures(ref),
  });
  const causes = async () => withoutRebooting(kernel, await board.causes());
  const keeper = new AlertController(kernel, causes, dependencies.security.openSecret);
  return {
    controllers: [keeper.controller()],
    handlers: statusHandlers(kernel, dependencies, board, keeper),
    peerRequests: { look: () => keeper.look(), state: () => keeper.standing() },
  } satisfies Feature;
}
