import {
  fail,
  formatServiceRef,
  message,
  type ServiceRef,
  suggest,
  visibleLine,
} from "../../../base/mod.ts";
import type { RunView } from "../../../api/mod.ts";
import { exitCodes } from "../../exit_codes.ts";
import type { InputFlags, WatchFlags } from "../../parser/flags.ts";
import { waitFor } from "../../client/wait.ts";
import { formatValue, type Listing, printData, printRows } from "../../render/output.ts";
import { printProblems } from "../../render/problems.ts";
import { ago } from "../../render/times.ts";
import { readInputs } from "../../client/deploy_request.ts";
import type { ChangeFlags, ServiceFlags } from "../../parser/service_flags.ts";
import { parseRef } from "../../parser/service_ref.ts";
import { showRows } from "../../client/show_rows.ts";
import type { CliEnvironment } from "../../environment.ts";
import { awaitResponse, withAgent } from "../../client/with_agent.ts";
import { withScope } from "../../render/suggested_commands.ts";

export type RunFlags = ChangeFlags & InputFlags & {
  readonly parallel?: number;
  readonly forget?: readonly string[];
  readonly dryRun?: boolean;
};

export type RunsFlags = ServiceFlags & Pick<ChangeFlags, "output"> & WatchFlags & {
  readonly cancel?: boolean;
  readonly forget?: readonly string[];
};

/** Runs an operation or a workflow once, and waits for it to finish. */
export async function runOperation(
  env: CliEnvironment,
  flags: RunFlags,
  service: string,
  name: string,
  ...instances: readonly string[]
): Promise<number> {
  const ref = parseRef(service, flags.namespace);
  const path = { namespace: ref.namespace, name: ref.service };
  const inputs = await readInputs(env, flags);
  const { forget, parallel, dryRun } = flags;
  const body = {
    name,
    ...(instances.length > 0 && { instances: [...instances] }),
    ...(Object.keys(inputs).length > 0 && { inputs }),
    ...(parallel !== undefined && { parallel }),
    ...(forget && { forget: [...forget] }),
    ...(dryRun && { dryRun }),
  };
  const response = withAgent(env, flags, (client) => client.call("run", { path, body }));
  if (dryRun) {
    await showRun(env, flags, await response);
    return exitCodes.ok;
  }
  const run = await awaitResponse(env, ref, response);
  return await reportRun(env, flags, flags.wait ? await followRun(env, flags, run) : run);
}

/** Lists a service's runs or shows one run. `--cancel` and `--forget` modify the run. */
export async function showRuns(
  env: CliEnvironment,
  flags: RunsFlags,
  service: string,
  id?: string,
): Promise<void> {
  const ref = parseRef(service, flags.namespace);
  const path = { namespace: ref.namespace, name: ref.service };
  const { cancel, forget } = flags;
  if (id === undefined) {
    if (cancel || forget) {
      fail("CLI_USAGE", {
        what: `Cannot use ${cancel ? "--cancel" : "--forget"} without a run`,
        fix: message("Add the run: ", suggest(`service runs ${formatServiceRef(ref)} RUN`)),
      });
    }
    return await showRows(env, flags, (client) => client.call("runs", { path }), runListing(env));
  }
  const at = { ...path, id };
  if (cancel || forget) {
    const body = { ...(cancel && { cancel }), ...(forget && { forget: [...forget] }) };
    await showRun(
      env,
      flags,
      await awaitResponse(
        env,
        ref,
        withAgent(env, flags, (client) => client.call("changeRun", { path: at, body })),
      ),
    );
    return;
  }
  if (!flags.watch) {
    const run = await withAgent(env, flags, (client) => client.call("runOf", { path: at }));
    if (flags.output !== "table" && flags.output !== "wide") return await showRun(env, flags, run);
    await printRows(env, flags.output, run.tasks, taskListing(env));
    const logs = formatLogs(run);
    return env.stdout.write(logs === "" ? "" : `\n${logs}`);
  }
  const fetch = (client: Parameters<Parameters<typeof withAgent>[2]>[0]) =>
    client.call("runOf", { path: at }).then(({ tasks }) => tasks);
  await showRows(env, flags, fetch, taskListing(env));
}

/** The run table of `service runs` and `service history`. */
export function runListing(env: CliEnvironment): Listing<RunView> {
  return {
    plural: "runs",
    name: (run) => run.id,
    columns: [
      { title: "RUN", of: (run) => run.id },
      { title: "WHAT", of: (run) => run.name },
      { title: "STATE", of: formatState },
      { title: "DONE", of: formatDoneCount },
      { title: "ASKED", of: (run) => ago(run.at, env.nowMs()) },
      { title: "AT", wide: true, of: (run) => run.at },
      { title: "BY", of: (run) => run.by },
      { title: "INPUTS", wide: true, of: (run) => JSON.stringify(run.inputs) },
      { title: "WHY", of: (run) => run.problem?.why ?? run.problem?.what ?? run.why ?? "" },
    ],
  };
}

/** Prints a run: a table of its tasks, or the whole run as JSON or YAML. */
async function showRun(
  env: CliEnvironment,
  { output }: Pick<RunFlags, "output">,
  run: RunView,
): Promise<void> {
  if (output === "json" || output === "yaml") return await printData(env, output, run);
  if (output === "name") return env.stdout.write(run.id === "" ? "" : `${run.id}\n`);
  await printRows(env, output, run.tasks, taskListing(env));
}

function taskListing(env: CliEnvironment): Listing<RunView["tasks"][number]> {
  return {
    plural: "tasks",
    name: (task) => task.id,
    columns: [
      { title: "TASK", wide: true, of: (task) => task.id },
      { title: "INSTANCE", of: (task) => task.instance },
      { title: "HOST", of: (task) => task.host },
      { title: "WHAT", of: (task) => task.what },
      { title: "STATE", of: (task) => task.state },
      { title: "SINCE", of: (task) => ago(task.at, env.nowMs()) },
      { title: "WHY", of: (task) => task.why ?? "" },
      {
        title: "OUTPUTS",
        sparse: true,
        of: ({ outputs = {} }) =>
          Object.entries(outputs).map(([name, value]) => `${name}: ${formatValue(value)}`).join(
            "; ",
          ),
      },
    ],
  };
}

/** Prints a run's result and outputs. Returns the exit code. */
async function reportRun(env: CliEnvironment, flags: RunFlags, run: RunView): Promise<number> {
  const { id, name, state, ref, problem } = run;
  const isForReading = flags.output === "table" || flags.output === "wide";
  if (isForReading) env.stderr.write(formatLogs(run));
  if (!isForReading) await showRun(env, flags, run);
  else if (state === "running") {
    env.stdout.write(`The run continues in the agents. ${followHint(env, ref, id)}\n`);
  } else if (state === "done") {
    env.stdout.write(
      `"${name}" of "${formatServiceRef(ref)}" is ${formatState(run)} (run ${id})\n`,
    );
    for (const { instance, outputs = {} } of run.tasks) {
      for (const [output, value] of Object.entries(outputs)) {
        env.stdout.write(`  ${instance} ${output}: ${formatValue(value)}\n`);
      }
    }
  }
  if (state === "cancelled") env.stderr.write(`Run ${id} was cancelled\n`);
  if (problem) await printProblems(env, [problem]);
  return state === "done" || state === "running" ? exitCodes.ok : exitCodes.failed;
}

/** Shows a run's progress until it finishes, and returns the finished run. */
function followRun(env: CliEnvironment, flags: RunFlags, { id, ref }: RunView): Promise<RunView> {
  const path = { namespace: ref.namespace, name: ref.service, id };
  const continues = `The run continues in the agents. ${followHint(env, ref, id)}`;
  return waitFor(env, flags, {
    async step({ client, signal, markConnected }, view) {
      for await (const progress of client.stream("followRun", { path }, signal, markConnected)) {
        if (progress.kind === "step") view.show(progress);
      }
      return await client.call("runOf", { path }, signal);
    },
    interrupted: () => `${continues}\nTo cancel it: ${showRunCommand(env, ref, id)} --cancel`,
    unfinished: (when) => ({
      what: `Run ${id} of service "${formatServiceRef(ref)}" has not finished ${when}`,
      fix: continues,
    }),
  });
}

/** Formats the output of a run's scripts, with the instance before each line. */
function formatLogs({ tasks }: RunView): string {
  return tasks.flatMap(({ instance, log }) =>
    log?.split("\n").map((line) => `${instance} | ${visibleLine(line)}\n`) ?? []
  ).join("");
}

/** A run that is done has a problem only if it could not run all its tasks. */
function formatState({ state, problem }: RunView): RunView["state"] | "incomplete" {
  return state === "done" && problem ? "incomplete" : state;
}

function formatDoneCount(run: RunView): string {
  const { tasks } = run;
  const isIncomplete = formatState(run) === "incomplete";
  const open =
    tasks.filter(({ state }) =>
      state === "waiting" || state === "running" || isIncomplete && state === "skipped"
    ).length;
  return `${tasks.length - open}/${tasks.length}`;
}

function followHint(env: CliEnvironment, ref: ServiceRef, id: string): string {
  return `To follow it: ${showRunCommand(env, ref, id)} --watch`;
}

function showRunCommand(env: CliEnvironment, ref: ServiceRef, id: string): string {
  return `khutulun ${withScope(env, `service runs ${formatServiceRef(ref)} ${id}`)}`;
}
