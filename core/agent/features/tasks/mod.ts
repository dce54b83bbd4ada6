/** Tasks: jobs, which run once or on a schedule (`jobs/`), and runs of operations and workflows, with their triggers (`runs/`). */

import type { Feature } from "../../engine/feature.ts";
import type { ServiceHooks } from "../../engine/hooks.ts";
import type { Kernel } from "../../engine/mod.ts";
import { JobDesk } from "./jobs/job_desk.ts";
import { JobKeeper } from "./jobs/job_keeper.ts";
import { plannedJobs } from "./jobs/job_version.ts";
import { taskHandlers } from "./operations.ts";
import { Leavings } from "./runs/leavings.ts";
import { RunDesk } from "./runs/run_desk.ts";
import { Runner } from "./runs/runner.ts";
import { TaskRunner } from "./runs/task_runner.ts";
import { Triggers } from "./runs/triggers.ts";

export function tasksFeature(kernel: Kernel) {
  const jobs = new JobDesk(kernel);
  const runs = new RunDesk(kernel);
  const leavings = new Leavings(kernel);
  const runner = new Runner(kernel, new TaskRunner(kernel, leavings));
  const triggers = new Triggers(kernel, runs, leavings);
  return {
    controllers: [...runner.controllers(), triggers.controller()],
    hooks: {
      forService: (ref) => jobHooks(new JobKeeper(kernel, ref)),
      previewJobOrders: (snapshot) => plannedJobs(kernel.store, snapshot.ref, snapshot),
      onService(state) {
        runner.see(state);
        triggers.see(state);
      },
    },
    handlers: taskHandlers(kernel, { jobs, runs }),
    status: { why: (state) => runs.notes(state) },
  } satisfies Feature & Record<string, unknown>;
}

function jobHooks(jobs: JobKeeper): ServiceHooks {
  return {
    onUnitChanged: (unit) => jobs.noteChange(unit),
    afterObserve: (snapshot, items) => jobs.settle(snapshot, items),
    jobOrders: () => jobs.orders,
    jobStatus: (item) => jobs.tell(item),
    afterStart: (item) => jobs.started(item),
    requeueAfterMs: () => jobs.againMs,
  };
}
