/**
 * Status: everything that reports on the cluster without changing it. That is `why`, `doctor`, logs and events (`inspect/`), the cluster
 * overview (`overview/`), event summaries, metrics and alerts. Other features contribute through their `StatusSource`.
 */

import type { ServiceRef } from "../../../base/mod.ts";
import type { Feature, StatusSource } from "../../engine/feature.ts";
import type { Kernel } from "../../engine/mod.ts";
import type { Loop } from "../../engine/reconcile/loop.ts";
import type { DataFeature } from "../data/mod.ts";
import { withoutRebooting } from "../hosts/reboots/round.ts";
import type { SecurityFeature } from "../security/mod.ts";
import { AlertDesk } from "./alerts/alert_desk.ts";
import { AlertKeeper } from "./alerts/alert_keeper.ts";
import { StoryDesk } from "./event_summaries/story_desk.ts";
import { MetricsDesk } from "./metrics/metrics_desk.ts";
import { statusHandlers } from "./operations.ts";
import { BoardDesk } from "./overview/board_desk.ts";

interface StatusParts {
  readonly data: DataFeature;
  readonly security: SecurityFeature;
  readonly sources: readonly StatusSource[];
  readonly loop: Pick<Loop, "hasReconciled">;
}

export function statusFeature(kernel: Kernel, { data, security, sources, loop }: StatusParts) {
  const { deployer, heartbeat, isolation, ports } = kernel;
  const refusals = (ref: ServiceRef) => deployer.refusals(ref);
  const board = new BoardDesk(kernel, {
    guard: (work) => isolation.guard(work),
    isolated: () => isolation.problem,
    unwritten: () => heartbeat.problem,
    refusals,
  });
  const causes = async () => withoutRebooting(kernel, await board.causes());
  const keeper = new AlertKeeper(kernel, {
    isolation,
    http: ports.http,
    causes,
    openSecret: security.openSecret,
  });
  const alerts = new AlertDesk(kernel, keeper);
  const metrics = new MetricsDesk(kernel, {
    gauges: ports.gauges,
    board: () => board.board(),
    sources,
  });
  const stories = new StoryDesk(kernel);
  return {
    controllers: [keeper.controller()],
    handlers: statusHandlers(kernel, {
      data,
      security,
      sources,
      loop,
      board,
      alerts,
      metrics,
      stories,
    }),
    peerRequests: { look: () => keeper.look(), state: () => keeper.standing() },
  } satisfies Feature;
}
