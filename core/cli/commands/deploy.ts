import { fail, formatDurationMs, formatServiceRef, type ServiceRef } from "../../base/mod.ts";
import type { DeployAnswer, SavedPlan } from "../../api/mod.ts";
import { exitCodes } from "../exit_codes.ts";
import { type OutputFlags, parseRef, type WaitFlags } from "../flags.ts";
import { followChange } from "../follow_change.ts";
import { printData } from "../render/output.ts";
import { printProblems } from "../render/problems.ts";
import { buildRequest, type SourcedRequest } from "../request.ts";
import type {
  DeleteFlags,
  DeployFlags,
  PlannedFlags,
  ServiceFlags,
  TurnFlags,
  UpdateFlags,
} from "../service_flags.ts";
import type { Surroundings } from "../surroundings.ts";
import { readFile } from "../user_files.ts";
import { withSources } from "../with_sources.ts";
import { untilAnswered, withAgent } from "../with_agent.ts";
import { tellSetAside } from "./data.ts";
import { printDryRun } from "./dry_run.ts";
import { fetchPlan, printPlan } from "./plan.ts";
import { formatValue } from "./services.ts";

export async function deployService(
  it: Surroundings,
  flags: DeployFlags,
  name: string,
  template?: string,
): Promise<number> {
  const ref = parseRef(name, flags.namespace);
  const plan = flags.plan === undefined ? undefined : await readPlan(it, flags.plan, ref);
  if (plan && (template !== undefined || flags.input || flags.inputs)) {
    fail("CLI_USAGE", {
      what: "Cannot use a template or inputs together with --plan",
      why: "The plan contains its own template and inputs",
      fix: "Leave them out, or save a new plan",
    });
  }
  const turns = turnsOf(flags);
  const built: SourcedRequest = plan
    ? { ref, body: { template: plan.request.template, inputs: plan.request.inputs } }
    : await buildRequest(it, ref, template, flags);
  const isTold = Object.keys(turns).length > 0;
  const request = { ...built, body: { ...built.body, ...(isTold && { turns }) } };
  if (flags.dryRun) {
    return await printPlan(it, flags, await fetchPlan(it, flags, request), request);
  }
  const path = { namespace: ref.namespace, name: ref.service };
  const body = { ...request.body, ...(plan && { plan }), ...confirmationOf(flags) };
  const answer = await untilAnswered(
    it,
    ref,
    withSources(it, flags, request.source, (client) => client.call("deploy", { path, body })),
  );
  await printProblems(
    it,
    answer.problems.map((each) => request.source ? request.source.atHome(each) : each),
  );
  return await settle(it, flags, ref, answer, {
    unchanged: `No changes: "${
      formatServiceRef(ref)
    }" is up to date (generation ${answer.generation})`,
    goesOn: "The deploy continues in the agent",
    undo: undoOf(ref, answer),
  });
}

/** Runs a rolling update of an existing service to a newer template or different inputs. */
export async function updateService(
  it: Surroundings,
  flags: UpdateFlags,
  name: string,
  template?: string,
): Promise<number> {
  const ref = parseRef(name, flags.namespace);
  const path = { namespace: ref.namespace, name: ref.service };
  const newest = template ??
    (await withAgent(it, flags, (client) => client.call("service", { path }))).template;
  const request = await buildRequest(it, ref, newest, flags);
  const body = { ...request.body, update: turnsOf(flags) };
  if (flags.dryRun) {
    return await printPlan(it, flags, await fetchPlan(it, flags, { ...request, body }), request);
  }
  const confirmed = { ...body, ...confirmationOf(flags) };
  const answer = await untilAnswered(
    it,
    ref,
    withSources(
      it,
      flags,
      request.source,
      (client) => client.call("deploy", { path, body: confirmed }),
    ),
  );
  return await finish(it, flags, ref, answer, { ...request, undo: undoOf(ref, answer) });
}

/** Returns the request's `confirm` field only if it is set, because older agents reject the field. */
export function confirmationOf({ confirm }: { readonly confirm?: boolean }): { confirm?: true } {
  return confirm ? { confirm } : {};
}

/** Converts the rolling update flags to request fields, omitting flags that were not given. */
function turnsOf({ parallel, pause, minUptime, rollback }: TurnFlags) {
  return {
    ...(parallel !== undefined && { parallel }),
    ...(pause !== undefined && { pauseMs: pause }),
    ...(minUptime !== undefined && { minUptimeMs: minUptime }),
    ...(rollback !== undefined && { rollback }),
  };
}

export async function scaleService(
  it: Surroundings,
  flags: PlannedFlags,
  name: string,
  ...counts: readonly string[]
): Promise<number> {
  const ref = parseRef(name, flags.namespace);
  const path = { namespace: ref.namespace, name: ref.service };
  const scale = Object.fromEntries(counts.map(parseScale));
  if (flags.dryRun) {
    const request = { ref, body: { scale } };
    return await printPlan(it, flags, await fetchPlan(it, flags, request), request);
  }
  const answer = await untilAnswered(
    it,
    ref,
    withAgent(it, flags, (client) => client.call("deploy", { path, body: { scale } })),
  );
  return await finish(it, flags, ref, answer);
}

export async function restartService(
  it: Surroundings,
  flags: PlannedFlags,
  name: string,
  ...instances: readonly string[]
): Promise<number> {
  const ref = parseRef(name, flags.namespace);
  const path = { namespace: ref.namespace, name: ref.service };
  const { dryRun } = flags;
  const body = { instances: [...instances], ...(dryRun && { dryRun }) };
  const answering = withAgent(it, flags, (client) => client.call("restart", { path, body }));
  if (dryRun) return await printDryRun(it, flags, ref, answering);
  return await finish(it, flags, ref, await untilAnswered(it, ref, answering));
}

/** Returns the command that undoes a deploy: delete for a new service, rollback for a changed one, else `undefined`. */
export function undoOf(ref: ServiceRef, { generation, changed }: DeployAnswer): string | undefined {
  if (generation === 1) return `khutulun service delete ${formatServiceRef(ref)}`;
  return changed ? `khutulun service rollback ${formatServiceRef(ref)}` : undefined;
}

/** Prints the problems of a service change, then waits for the change to complete. */
export async function finish(
  it: Surroundings,
  flags: ServiceFlags & OutputFlags & WaitFlags,
  ref: ServiceRef,
  answer: DeployAnswer,
  { source, undo, done, unchanged }: Partial<Pick<SourcedRequest, "source">> & {
    readonly undo?: string;
    /** Override the messages for a completed change and for no change. */
    readonly done?: string;
    readonly unchanged?: string;
  } = {},
): Promise<number> {
  const { problems, generation } = answer;
  await printProblems(it, problems.map((each) => source ? source.atHome(each) : each));
  return await settle(it, flags, ref, answer, {
    unchanged: unchanged ??
      `No changes: "${formatServiceRef(ref)}" is up to date (generation ${generation})`,
    goesOn: "The change continues in the agents",
    ...(done !== undefined && { done }),
    ...(undo !== undefined && { undo }),
  });
}

/** Parses `NODE=COUNT`, such as `web=3`. */
function parseScale(text: string): [string, number] {
  const found = /^([^=]+)=(\d{1,6})$/.exec(text);
  if (found) return [found[1], Number(found[2])];
  fail("CLI_USAGE", {
    what: `Invalid number of instances "${text}"`,
    fix: "Use NODE=COUNT, as web=3",
  });
}

export async function deleteService(
  it: Surroundings,
  flags: DeleteFlags,
  name: string,
): Promise<number> {
  const ref = parseRef(name, flags.namespace);
  const path = { namespace: ref.namespace, name: ref.service };
  const { confirm, dryRun, forget, purge } = flags;
  const query = { forget: forget && [...forget], purge, confirm, dryRun };
  const answering = withAgent(it, flags, (client) => client.call("delete", { path, query }));
  if (dryRun) return await printDryRun(it, flags, ref, answering);
  const answer = await untilAnswered(it, ref, answering);
  await printProblems(it, answer.problems);
  const code = await settle(it, flags, ref, answer, {
    unchanged: `No changes: "${formatServiceRef(ref)}" is already being deleted`,
    done: `Deleted "${formatServiceRef(ref)}"`,
    goesOn: "The deletion continues in the agent",
  });
  const isForPeople = flags.output === "table" || flags.output === "wide";
  if (code === exitCodes.ok && flags.wait && isForPeople) await tellSetAside(it, flags, ref);
  return code;
}

interface Sentences {
  readonly unchanged: string;
  /** The success message. By default, it states whether the service is ready. */
  readonly done?: string;
  readonly goesOn: string;
  /** Monotonic start time, if the work began before the agent's response. */
  readonly beganMs?: number;
  readonly undo?: string;
}

/** Waits for a service change to complete (unless `--no-wait`), prints the result and returns the exit code. */
export async function settle(
  it: Surroundings,
  flags: ServiceFlags & OutputFlags & WaitFlags,
  ref: ServiceRef,
  answer: DeployAnswer,
  sentences: Sentences,
): Promise<number> {
  const startMs = sentences.beganMs ?? it.monotonicMs();
  const problems = [...answer.problems];
  const ended = flags.wait
    ? await followChange(it, flags, ref, { ...answer, problems })
    : "not waited";
  const says = (text: string) => it.stderr.write(`${text}\n`);
  if (ended === "interrupted") {
    const watch = `khutulun event list ${formatServiceRef(ref)} --watch`;
    says(`${sentences.goesOn}. To follow it: ${watch}`);
    if (sentences.undo) says(`To undo it: ${sentences.undo}`);
    return exitCodes.interrupted;
  }
  if (flags.output === "json" || flags.output === "yaml") {
    const { plan: _, request: _request, ...shown } = answer;
    await printData(it, flags.output, { ...shown, problems });
  } else if (flags.output === "name") {
    it.stdout.write(`${formatServiceRef(ref)}\n`);
  } else if (!answer.changed) it.stdout.write(`${sentences.unchanged}\n`);
  else if (ended === "not waited") it.stdout.write(`${sentences.goesOn}\n`);
  else {
    const took = formatDurationMs(it.monotonicMs() - startMs);
    const done = sentences.done ??
      `"${formatServiceRef(ref)}" is ${ended === "waiting" ? "not fully ready" : "ready"}`;
    it.stdout.write(`${done} (generation ${answer.generation}, ${took})\n`);
    if (sentences.undo) it.stdout.write(await fetchOutputs(it, flags, ref));
  }
  return exitCodes.ok;
}

/** Fetches the service's outputs, formatted for display after a deploy. */
async function fetchOutputs(
  it: Surroundings,
  flags: ServiceFlags,
  ref: ServiceRef,
): Promise<string> {
  const path = { namespace: ref.namespace, name: ref.service };
  const outputs = await withAgent(it, flags, (client) => client.call("outputs", { path }));
  return Object.entries(outputs).map(([name, value]) => `  ${name}: ${formatValue(value)}\n`).join(
    "",
  );
}

async function readPlan(it: Surroundings, path: string, ref: ServiceRef): Promise<SavedPlan> {
  const words = {
    what: `Cannot read the plan "${path}"`,
    fix: "Save a new plan: khutulun service plan NAME TEMPLATE --save FILE",
  };
  const bytes = await readFile(it, path, words);
  let plan: SavedPlan;
  try {
    plan = JSON.parse(new TextDecoder().decode(bytes));
    if (typeof plan.digest !== "string" || !plan.ref || !plan.request) throw new Error();
  } catch {
    fail("CLI_FILE", { ...words, why: "The file is not a plan, or is incomplete" });
  }
  if (formatServiceRef(plan.ref) === formatServiceRef(ref)) return plan;
  fail("CLI_USAGE", {
    what: `Cannot deploy "${formatServiceRef(ref)}" with the plan "${path}"`,
    why: `The plan is for service "${formatServiceRef(plan.ref)}"`,
  });
}
