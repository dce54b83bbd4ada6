/** API operations on jobs and runs. */

import * as z from "zod";
import type { ServiceRef } from "../../../base/mod.ts";
import type { Kernel } from "../../engine/mod.ts";
import { bindMethods, operationFactory, refOf } from "../../runtime/api/operation.ts";
import {
  type ServiceFilter,
  servicePath,
  serviceQuery,
  shortText,
} from "../../runtime/api/schemas.ts";
import { type Progress, progress } from "../../runtime/context/progress.ts";
import { hideValues } from "../../services/state/hidden_inputs.ts";
import { readNamedServices } from "../../services/state/read_services.ts";
import type { JobHandler } from "./jobs/job_handler.ts";
import { jobAnswer, jobRunView, jobView } from "./jobs/views.ts";
import { runChange, runRequest, type RunView, runView } from "./runs/requests.ts";
import type { RunHandler } from "./runs/run_handler.ts";

export function taskHandlers(
  kernel: Kernel,
  { jobs, runs }: { readonly jobs: JobHandler; readonly runs: RunHandler },
) {
  return {
    services: {
      followRun: (ref: ServiceRef, id: string, signal: AbortSignal): AsyncIterable<Progress> =>
        runs.follow(ref, id, signal),
      ...kernel.isolation.guardAll({
        run: runs.begin.bind(runs),
        runs: runs.list.bind(runs),
        runOf: runs.get.bind(runs),
        changeRun: runs.change.bind(runs),
      }),
    },
    jobs: kernel.isolation.guardAll({
      ...bindMethods(jobs, "history", "run", "cancel"),
      list: async (filter: ServiceFilter) => jobs.list(await readNamedServices(kernel, filter)),
    }),
  };
}

const jobPath = servicePath.extend({ job: shortText });
const runPath = servicePath.extend({ id: z.string().min(1).max(64) });

const operation = operationFactory<ReturnType<typeof taskHandlers>>();

/** The outputs of a task are hidden too, because operations often derive them from inputs. */
function hideRunInputs(run: RunView): RunView {
  const tasks = run.tasks.map((task) =>
    task.outputs ? { ...task, outputs: hideValues(task.outputs) } : task
  );
  return { ...run, inputs: hideValues(run.inputs), tasks };
}

export const taskOperations = {
  run: operation({
    access: { role: "deployer", scope: "namespace" },
    path: servicePath,
    body: runRequest,
    response: runView,
    handle: (agent, { path, body }, { by }) => agent.services.run(refOf(path), { ...body, by }),
  }),
  runs: operation({
    access: { role: "viewer", scope: "namespace" },
    path: servicePath,
    response: z.array(runView),
    hideInputs: (runs) => runs.map(hideRunInputs),
    handle: (agent, { path }) => agent.services.runs(refOf(path)),
  }),
  runOf: operation({
    access: { role: "viewer", scope: "namespace" },
    path: runPath,
    response: runView,
    hideInputs: hideRunInputs,
    handle: (agent, { path }) => agent.services.runOf(refOf(path), path.id),
  }),
  changeRun: operation({
    access: { role: "deployer", scope: "namespace" },
    path: runPath,
    body: runChange,
    response: runView,
    handle: (agent, { path, body }, { by }) =>
      agent.services.changeRun(refOf(path), path.id, { ...body, by }),
  }),
  followRun: operation({
    access: { role: "viewer", scope: "namespace" },
    path: runPath,
    response: progress,
    stream: (agent, { path }, signal) => agent.services.followRun(refOf(path), path.id, signal),
  }),
  jobs: operation({
    access: { role: "viewer", scope: "list" },
    query: serviceQuery,
    response: z.array(jobView),
    handle: (agent, { query }) => agent.jobs.list(query),
  }),
  jobRuns: operation({
    access: { role: "viewer", scope: "namespace" },
    path: jobPath,
    response: z.array(jobRunView),
    handle: (agent, { path }) => agent.jobs.history(refOf(path), path.job),
  }),
  runJob: operation({
    access: { role: "operator", scope: "namespace" },
    path: jobPath,
    response: jobAnswer,
    handle: (agent, { path }, { by }) => agent.jobs.run(refOf(path), path.job, by),
  }),
  cancelJob: operation({
    access: { role: "operator", scope: "namespace" },
    path: jobPath,
    response: jobRunView,
    handle: (agent, { path }, { by }) => agent.jobs.cancel(refOf(path), path.job, by),
  }),
};
