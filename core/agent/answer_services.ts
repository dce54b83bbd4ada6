import { ProblemError } from "../base/mod.ts";
import { ejectService } from "./engine/deploy/eject.ts";
import { readHistory } from "./engine/deploy/history.ts";
import { rollBackTo } from "./engine/deploy/rollbacks.ts";
import { renderScript } from "./engine/deploy/script.ts";
import type { Kernel } from "./engine/mod.ts";
import type { Loop } from "./engine/reconcile/loop.ts";
import type { MoveDesk } from "./features/data/moves/move_desk.ts";
import { findExec } from "./features/status/inspect/attach_commands.ts";
import { readConnections } from "./features/status/inspect/connections_elsewhere.ts";
import { findLogs } from "./features/status/inspect/find_logs.ts";
import { follow } from "./features/status/inspect/follow.ts";
import {
  readOutputs,
  showInstances,
  showService,
} from "./features/status/inspect/service_detail.ts";
import { readOptions } from "./features/status/inspect/service_options.ts";
import type { RunDesk } from "./features/tasks/runs/run_desk.ts";
import type { ServiceUseCases } from "./service_use_cases.ts";
import { readNamedServices } from "./services/state/read_services.ts";

/** The handlers of the API operations on services. */
export function answerServices(context: Kernel, { loop, moves, runs }: {
  readonly loop: Pick<Loop, "hasReconciled">;
  readonly moves: MoveDesk;
  readonly runs: RunDesk;
}): ServiceUseCases {
  const { deployer, isolation } = context;
  return {
    follow: (ref, generation, signal) => follow(context, loop, { ref, generation }, signal),
    followRun: (ref, id, signal) => runs.follow(ref, id, signal),
    ...isolation.guardAll<Omit<ServiceUseCases, "follow" | "followRun">>({
      list: async (namespace) => (await context.summaries.all(namespace)).map(({ view }) => view),
      get: (ref) => showService(context, ref),
      outputs: (ref) => readOutputs(context, ref),
      options: (ref) => readOptions(context, ref),
      instances: async (filter) =>
        showInstances(context, await readNamedServices(context, filter), filter),
      async connections(filter) {
        const states = await readNamedServices(context, filter);
        return (await Promise.all(states.map((each) => readConnections(context, each)))).flat();
      },
      plan: (request) => deployer.plan(request),
      async script(request) {
        const { hosts, problems } = await deployer.planFresh(request);
        const broken = problems.find((each) => each.severity === "error");
        if (broken) throw new ProblemError(broken);
        return { script: renderScript(hosts) };
      },
      deploy: (request) => deployer.deploy(request),
      delete: (ref, options) => deployer.delete(ref, options),
      eject: (ref, options) => ejectService(context, deployer, ref, options),
      history: (ref) => readHistory(context.store, ref),
      rollback: (ref, options) => rollBackTo(context, deployer, ref, options),
      restart: (ref, instances, asking) => deployer.restart(ref, instances, asking),
      stop: (ref, options) => deployer.stop(ref, options),
      start: (ref, options) => deployer.start(ref, options),
      move: (ref, options) => moves.move(ref, options),
      run: (ref, request) => runs.begin(ref, request),
      runs: (ref) => runs.list(ref),
      runOf: (ref, id) => runs.get(ref, id),
      changeRun: (ref, id, change) => runs.change(ref, id, change),
      logs: (ref, instance, options) => findLogs(context, ref, instance, options),
      exec: (ref, instance, argv, options) => findExec(context, ref, instance, argv, options),
    }),
  };
}
