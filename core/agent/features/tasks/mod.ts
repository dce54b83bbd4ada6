/** Tasks: jobs, which run once or on a schedule (`jobs/`), and runs of operations and workflows, with their triggers (`runs/`). */

import type { Feature } from "../../engine/feature.ts";
import type { ServiceHooks } from "../../engine/hooks.ts";
import type { Kernel } from "../../engine/mod.ts";
import { pruneScriptLogs } from "../../services/state/script_logs.ts";
import { JobHandler } from "./jobs/job_handler.ts";
import { JobController } from "./jobs/job_controller.ts";
import { plannedJobs } from "./jobs/job_version.ts";
import { taskHandlers } from "./operations.ts";
import { PersistedRunState } from "./runs/persisted_run_state.ts";
import { RunHandler } from "./runs/run_handler.ts";
import { RunController } from "./runs/run_controller.ts";
import { ScriptLocks } from "./runs/script_locks.ts";
import { TaskRunner } from "./runs/task_runner.ts";
import { TriggerController } from "./runs/trigger_controller.ts";

export function tasksFeature(kernel: Kernel) {
  const jobs = new JobHandler(kernel);
  const runs = new RunHandler(kernel);
  const runState = new PersistedRunState(kernel);
  const locks = new ScriptLocks(kernel);
  const runner = new RunController(kernel, new TaskRunner(kernel, runState), locks);
  const triggers = new TriggerController(kernel, runs, runState);
  return {
    controllers: [...runner.controllers(), triggers.controller()],
    hooks: {
      forService: (ref) => jobHooks(new JobController(kernel, ref)),
      previewJobOrders: (snapshot) => plannedJobs(kernel.store, snapshot.ref, snapshot),
      beforeRelease: async (ref, items) => {
        if (items.length > 0) await pruneScriptLogs(kernel, ref);
      },
      beforeEffect: (ref, step) => Promise.try(() => locks.beforeStep(ref, step)),
      afterEffect: (ref, step) => locks.afterStep(ref, step),
      onService(state) {
        locks.onServiceChanged(state);
        runner.onServiceChanged(state);
        triggers.onServiceChanged(state);
      },
    },
    handlers: taskHandlers(kernel, { jobs, runs }),
    status: { why: (state) => runs.notes(state) },
  } satisfies Feature & Record<string, unknown>;
}

function jobHooks(jobs: JobController): ServiceHooks {
  return {
    onUnitChanged: (unit) => jobs.onUnitChanged(unit),
    afterObserve: (snapshot, items) => jobs.reconcile(snapshot, items),
    jobOrders: () => jobs.orders,
    jobStatus: (item) => jobs.status(item),
    afterStart: (item) => jobs.started(item),
    requeueAfterMs: () => jobs.requeueAfterMs,
  };
}
