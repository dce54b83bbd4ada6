import { ProblemError } from "../base/mod.ts";
import type { Deployer } from "./engine/deploy/deployer.ts";
import { ejectService } from "./engine/deploy/eject.ts";
import { readHistory } from "./engine/deploy/history.ts";
import { rollBackTo } from "./engine/deploy/rollbacks.ts";
import { renderScript } from "./engine/deploy/script.ts";
import type { Isolation } from "./runtime/fencing/isolation.ts";
import type { DeployContext } from "./engine/deploy/deploy_context.ts";
import { findExec } from "./features/status/inspect/attach_commands.ts";
import { findLogs } from "./features/status/inspect/find_logs.ts";
import { readConnections } from "./features/status/inspect/connections_elsewhere.ts";
import { follow } from "./features/status/inspect/follow.ts";
import { readNamedServices } from "./features/status/inspect/read_services.ts";
import { readOptions } from "./features/status/inspect/service_options.ts";
import {
  readOutputs,
  showInstances,
  showService,
} from "./features/status/inspect/service_detail.ts";
import type { MoveDesk } from "./features/data/moves/move_desk.ts";
import type { Loop } from "./engine/reconcile/loop.ts";
import type { RunDesk } from "./features/tasks/runs/run_desk.ts";
import type { ServiceUseCases } from "./service_use_cases.ts";

/** Answers what people ask of services. */
export function answerServices(
  context: DeployContext,
  { deployer, isolation, loop, moves, runs }: {
    readonly deployer: Deployer;
    readonly isolation: Isolation;
    readonly loop: Pick<Loop, "hasReconciled">;
    readonly moves: MoveDesk;
    readonly runs: RunDesk;
  },
): ServiceUseCases {
  return {
    list: (namespace) =>
      isolation.guard(async () => (await context.summaries.all(namespace)).map(({ view }) => view)),
    get: (ref) => isolation.guard(() => showService(context, ref)),
    outputs: (ref) => isolation.guard(() => readOutputs(context, ref)),
    options: (ref) => isolation.guard(() => readOptions(context, ref)),
    instances: (filter) =>
      isolation.guard(async () =>
        await showInstances(context, await readNamedServices(context, filter), filter)
      ),
    connections: (filter) =>
      isolation.guard(async () =>
        (await Promise.all(
          (await readNamedServices(context, filter)).map((each) => readConnections(context, each)),
        )).flat()
      ),

    plan: (request) => isolation.guard(() => deployer.plan(request)),
    async script(request) {
      const { hosts, problems } = await isolation.guard(() => deployer.planFresh(request));
      const broken = problems.find((each) => each.severity === "error");
      if (broken) throw new ProblemError(broken);
      return { script: renderScript(hosts) };
    },
    deploy: (request) => isolation.guard(() => deployer.deploy(request)),
    delete: (ref, options) => isolation.guard(() => deployer.delete(ref, options)),
    eject: (ref, options) => isolation.guard(() => ejectService(context, deployer, ref, options)),
    follow: (ref, generation, signal) => follow(context, loop, { ref, generation }, signal),

    history: (ref) => isolation.guard(() => readHistory(context.store, ref)),
    rollback: (ref, options) => isolation.guard(() => rollBackTo(context, deployer, ref, options)),

    restart: (ref, instances, asking) =>
      isolation.guard(() => deployer.restart(ref, instances, asking)),
    stop: (ref, options) => isolation.guard(() => deployer.stop(ref, options)),
    start: (ref, options) => isolation.guard(() => deployer.start(ref, options)),
    move: (ref, options) => isolation.guard(() => moves.move(ref, options)),

    run: (ref, request) => isolation.guard(() => runs.begin(ref, request)),
    runs: (ref) => isolation.guard(() => runs.list(ref)),
    runOf: (ref, id) => isolation.guard(() => runs.get(ref, id)),
    changeRun: (ref, id, change) => isolation.guard(() => runs.change(ref, id, change)),
    followRun: (ref, id, signal) => runs.follow(ref, id, signal),

    logs: (ref, instance, options) =>
      isolation.guard(() => findLogs(context, ref, instance, options)),
    exec: (ref, instance, argv, options) =>
      isolation.guard(() => findExec(context, ref, instance, argv, options)),
  };
}
