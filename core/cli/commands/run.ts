import { fail, formatDurationMs, formatServiceRef, type ServiceRef } from "../../base/mod.ts";
import type { RunView } from "../../api/mod.ts";
import { exitCodes } from "../exit_codes.ts";
import { parseRef } from "../flags.ts";
import { type Listing, printData, printRows } from "../render/output.ts";
import { printProblems } from "../render/problems.ts";
import { ago } from "../render/times.ts";
import { readInputs } from "../request.ts";
import type { RunFlags, RunsFlags } from "../run_routes.ts";
import { showProgress } from "../show_progress.ts";
import { showRows } from "../show_rows.ts";
import type { Surroundings } from "../surroundings.ts";
import { untilAnswered, withAgent } from "../with_agent.ts";
import { formatValue } from "./services.ts";

/** Runs an operation or a workflow once, and waits for it to finish. */
export async function runOperation(
  it: Surroundings,
  flags: RunFlags,
  service: string,
  name: string,
  ...instances: readonly string[]
): Promise<number> {
  const ref = parseRef(service, flags.namespace);
  const path = { namespace: ref.namespace, name: ref.service };
  const inputs = await readInputs(it, flags);
  const { forget, parallel, dryRun } = flags;
  const body = {
    name,
    ...(instances.length > 0 && { instances: [...instances] }),
    ...(Object.keys(inputs).length > 0 && { inputs }),
    ...(parallel !== undefined && { parallel }),
    ...(forget && { forget: [...forget] }),
    ...(dryRun && { dryRun }),
  };
  const asking = withAgent(it, flags, (client) => client.call("run", { path, body }));
  if (dryRun) {
    await showRun(it, flags, await asking);
    return exitCodes.ok;
  }
  const run = await untilAnswered(it, ref, asking);
  if (!flags.wait) return await tell(it, flags, run);
  const ended = await follow(it, flags, run);
  if (ended === "interrupted") {
    it.stderr.write(`The run continues in the agents. ${followText(ref, run.id)}\n`);
    it.stderr.write(`To cancel it: ${commandOf(ref, run.id)} --cancel\n`);
    return exitCodes.interrupted;
  }
  return await tell(it, flags, ended);
}

/** Lists a service's runs or shows one run. `--cancel` and `--forget` modify the run. */
export async function showRuns(
  it: Surroundings,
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
        fix: `Add the run: khutulun service runs ${formatServiceRef(ref)} RUN`,
      });
    }
    return await showRows(it, flags, (client) => client.call("runs", { path }), runListing(it));
  }
  const at = { ...path, id };
  if (cancel || forget) {
    const body = { ...(cancel && { cancel }), ...(forget && { forget: [...forget] }) };
    await showRun(
      it,
      flags,
      await untilAnswered(
        it,
        ref,
        withAgent(it, flags, (client) => client.call("changeRun", { path: at, body })),
      ),
    );
    return;
  }
  if (!flags.watch && flags.output !== "table" && flags.output !== "wide") {
    const run = await withAgent(it, flags, (client) => client.call("runOf", { path: at }));
    return await showRun(it, flags, run);
  }
  const fetch = (client: Parameters<Parameters<typeof withAgent>[2]>[0]) =>
    client.call("runOf", { path: at }).then(({ tasks }) => tasks);
  await showRows(it, flags, fetch, tasks(it));
}

/** The run table of `service runs` and `service history`. */
export function runListing(it: Surroundings): Listing<RunView> {
  return {
    plural: "runs",
    name: (run) => run.id,
    columns: [
      { title: "RUN", of: (run) => run.id },
      { title: "WHAT", of: (run) => run.name },
      { title: "STATE", of: (run) => run.state },
      { title: "DONE", of: doneOf },
      { title: "ASKED", of: (run) => ago(run.at, it.nowMs()) },
      { title: "AT", wide: true, of: (run) => run.at },
      { title: "BY", of: (run) => run.by },
      { title: "INPUTS", wide: true, of: (run) => JSON.stringify(run.inputs) },
      { title: "WHY", of: (run) => firstLine(run.problem?.why ?? run.problem?.what ?? run.why) },
    ],
  };
}

/** Prints a run: a table of its tasks, or the whole run as JSON or YAML. */
async function showRun(
  it: Surroundings,
  { output }: Pick<RunFlags, "output">,
  run: RunView,
): Promise<void> {
  if (output === "json" || output === "yaml") return await printData(it, output, run);
  if (output === "name") return it.stdout.write(run.id === "" ? "" : `${run.id}\n`);
  await printRows(it, output, run.tasks, tasks(it));
}

function tasks(it: Surroundings): Listing<RunView["tasks"][number]> {
  return {
    plural: "tasks",
    name: (task) => task.id,
    columns: [
      { title: "TASK", wide: true, of: (task) => task.id },
      { title: "INSTANCE", of: (task) => task.instance },
      { title: "HOST", of: (task) => task.host },
      { title: "WHAT", of: (task) => task.what },
      { title: "STATE", of: (task) => task.state },
      { title: "SINCE", of: (task) => ago(task.at, it.nowMs()) },
      { title: "WHY", of: (task) => firstLine(task.why) },
    ],
  };
}

/** Prints a run's result and outputs. Returns the exit code. */
async function tell(it: Surroundings, flags: RunFlags, run: RunView): Promise<number> {
  const { id, name, state, ref, problem } = run;
  if (flags.output !== "table" && flags.output !== "wide") await showRun(it, flags, run);
  else if (state === "running") {
    it.stdout.write(`The run continues in the agents. ${followText(ref, id)}\n`);
  } else if (state === "done") {
    it.stdout.write(`"${name}" of "${formatServiceRef(ref)}" is done (run ${id})\n`);
    for (const { instance, outputs = {} } of run.tasks) {
      for (const [output, value] of Object.entries(outputs)) {
        it.stdout.write(`  ${instance} ${output}: ${formatValue(value)}\n`);
      }
    }
  }
  if (state === "cancelled") it.stderr.write(`Run ${id} was cancelled\n`);
  if (problem) await printProblems(it, [problem]);
  return state === "done" || state === "running" ? exitCodes.ok : exitCodes.failed;
}

/** Shows a run's progress until it finishes, and returns the finished run. */
async function follow(
  it: Surroundings,
  flags: RunFlags,
  { id, ref }: RunView,
): Promise<RunView | "interrupted"> {
  const path = { namespace: ref.namespace, name: ref.service, id };
  const end = await showProgress(it, flags, async ({ client, signal, answered }, view) => {
    for await (const progress of client.stream("followRun", { path }, signal, answered)) {
      if (progress.kind === "step") view.show(progress);
    }
  });
  if (end === "interrupted") return "interrupted";
  if (end === "timeout") {
    fail("CLI_TIMEOUT", {
      what: `Run ${id} of service "${formatServiceRef(ref)}" is not over after ${
        formatDurationMs(flags.timeout)
      }`,
      fix: `The run continues in the agents. ${followText(ref, id)}`,
    });
  }
  return await withAgent(it, flags, (client) => client.call("runOf", { path }));
}

function doneOf({ tasks }: RunView): string {
  const open = tasks.filter(({ state }) => state === "waiting" || state === "running").length;
  return `${tasks.length - open}/${tasks.length}`;
}

function firstLine(text = ""): string {
  return text.split("\n")[0];
}

function followText(ref: ServiceRef, id: string): string {
  return `To follow it: ${commandOf(ref, id)} --watch`;
}

function commandOf(ref: ServiceRef, id: string): string {
  return `khutulun service runs ${formatServiceRef(ref)} ${id}`;
}
