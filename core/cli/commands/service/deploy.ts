import { fail, formatServiceRef, message, type ServiceRef, suggest } from "../../../base/mod.ts";
import { ProblemsError, type SavedPlan, toProblems } from "../../../api/mod.ts";
import { deployWithNote } from "../../client/release_note.ts";
import { reportSetAsideData } from "../data/data.ts";
import { awaitChange, reportChange, undoCommand } from "./await_change.ts";
import { printDryRun } from "./dry_run.ts";
import { fetchPlan, printPlan, reviewCompose } from "./plan.ts";
import { exitCodes } from "../../exit_codes.ts";
import { type ComposeFlags, rejectComposeFlags } from "../../parser/compose_flags.ts";
import type {
  ImageFlags,
  InputFlags,
  OutputFlags,
  VerboseFlags,
  WaitFlags,
} from "../../parser/flags.ts";
import { formatSecretChanges } from "../../render/plan.ts";
import { printProblems } from "../../render/problems.ts";
import { whilePlanning } from "../../render/terminal/planning_progress.ts";
import { buildRequest, type SourcedRequest } from "../../client/deploy_request.ts";
import type { PlannedFlags, RolloutFlags, ServiceFlags } from "../../parser/service_flags.ts";
import { parseRef } from "../../parser/service_ref.ts";
import type { CliEnvironment } from "../../environment.ts";
import { readFile } from "../../files/user_files.ts";
import { awaitResponse, Interrupted, withAgent } from "../../client/with_agent.ts";
import { explainRejectedSecrets, withSources } from "../../client/with_upload.ts";

export type DeployFlags =
  & ServiceFlags
  & InputFlags
  & ComposeFlags
  & ImageFlags
  & OutputFlags
  & WaitFlags
  & RolloutFlags
  & {
    readonly confirm?: boolean;
    readonly dryRun?: boolean;
    readonly plan?: string;
    readonly continue?: boolean;
  };

export type UpdateFlags = PlannedFlags & InputFlags & ComposeFlags & ImageFlags & RolloutFlags & {
  readonly confirm?: boolean;
};

export type DeleteFlags = PlannedFlags & {
  readonly forget?: readonly string[];
  readonly purge?: boolean;
  readonly volumes?: boolean;
  readonly confirm?: boolean;
};

export async function deployService(
  env: CliEnvironment,
  flags: DeployFlags,
  name: string,
  template?: string,
): Promise<number> {
  const ref = parseRef(name, flags.namespace);
  if (flags.continue) return await continueUpdate(env, flags, ref, template);
  if (flags.hold && flags.plan !== undefined) {
    fail("CLI_USAGE", {
      what: "Cannot use --hold together with --plan",
      why: "A saved plan describes an update without a pause",
      fix: "Name the template instead. To preview the held update, add --dry-run",
    });
  }
  const plan = flags.plan === undefined ? undefined : await readPlan(env, flags.plan, ref);
  if (
    plan &&
    (template !== undefined || flags.input || flags.inputs || flags.withImages || flags.rebuild)
  ) {
    fail("CLI_USAGE", {
      what: "Cannot use a template or inputs together with --plan",
      why: "The plan contains its own template and inputs",
      fix: "Leave them out, or save a new plan",
    });
  }
  if (!plan) return await sendDeploy(env, flags, await buildRequest(env, ref, template, flags));
  rejectComposeFlags(flags, undefined);
  const { template: saved, inputs, secrets } = plan.request;
  return await sendDeploy(env, flags, { ref, body: { template: saved, inputs, secrets } }, plan);
}

async function continueUpdate(
  env: CliEnvironment,
  flags: DeployFlags,
  ref: ServiceRef,
  template: string | undefined,
): Promise<number> {
  const { dryRun, hold, input, inputs, plan } = flags;
  const service = formatServiceRef(ref);
  if (
    template !== undefined || input || inputs || plan || hold || flags.rebuild || flags.message ||
    Object.keys(rolloutOptions(flags)).length > 0
  ) {
    fail("CLI_USAGE", {
      what: "Cannot use a template, inputs, a plan or update options together with --continue",
      why: "The held update continues with its own template, inputs and options",
      fix: message("Run: ", suggest(`service deploy ${service} --continue`)),
    });
  }
  rejectComposeFlags(flags, undefined);
  const request = { path: { namespace: ref.namespace, name: ref.service }, body: { dryRun } };
  const response = withAgent(env, flags, (client) => client.call("continueUpdate", request));
  if (dryRun) return await printDryRun(env, flags, ref, response);
  const answer = await awaitResponse(env, ref, response);
  return await reportChange(env, flags, ref, answer, {
    unchanged: `No changes: "${service}" has no held update`,
    isRelease: true,
    undo: answer.changed ? undoCommand(env, ref, answer) : undefined,
  });
}

async function sendDeploy(
  env: CliEnvironment,
  flags: Omit<DeployFlags, "plan">,
  built: SourcedRequest,
  plan?: SavedPlan,
): Promise<number> {
  const { ref, source, compose } = built;
  const turns = rolloutOptions(flags);
  const hasRolloutOptions = Object.keys(turns).length > 0;
  const request = {
    ...built,
    body: { ...built.body, ...(hasRolloutOptions && { turns }), ...holdField(flags) },
  };
  if (flags.dryRun) {
    return await printPlan(env, flags, await fetchPlan(env, flags, request), request);
  }
  await reviewCompose(env, request);
  const body = { ...request.body, ...(plan && { plan }), ...confirmField(flags) };
  const answer = await awaitResponse(
    env,
    ref,
    withSources(
      env,
      flags,
      { source, ref },
      (client) =>
        whilePlanning(env, ref, deployWithNote(client, request, body, flags.message)).catch(
          explainRejectedSecrets(body),
        ),
    ),
  );
  const problems = answer.problems.map((each) => source?.toLocalPaths(each) ?? each);
  await printProblems(env, problems);
  const secrets = answer.plan?.secrets;
  env.stderr.write(formatSecretChanges(secrets, "Stored"));
  const shown = compose
    ? {
      problems: [...compose.problems, ...problems],
      notes: compose.notes,
      ...(secrets && { secrets }),
    }
    : {};
  return await awaitChange(env, flags, ref, { ...answer, ...shown }, {
    unchanged: `No changes: "${
      formatServiceRef(ref)
    }" is up to date (generation ${answer.generation})`,
    continues: "The deploy continues in the agent",
    isRelease: true,
    undo: undoCommand(env, ref, answer),
    toLocalPaths: source?.toLocalPaths,
  }).catch((error) => {
    // The error of a rollback names the secrets itself.
    const [{ code }] = toProblems(error, "deploy the service");
    const stored = code === "AGENT_ROLLED_BACK" || code === "AGENT_SUPERSEDED" ? [] : secrets ?? [];
    for (const { name } of stored.filter(({ change }) => change === "update")) {
      env.stderr.write(`The secret "${name}" has its new value\n`);
    }
    if (!compose || error instanceof Interrupted) throw error;
    throw new ProblemsError(toProblems(error, "deploy the service").map(source!.toLocalPaths));
  });
}

/** Runs a rolling update of an existing service to a newer template or different inputs. */
export async function updateService(
  env: CliEnvironment,
  flags: UpdateFlags,
  name: string,
  template?: string,
): Promise<number> {
  const ref = parseRef(name, flags.namespace);
  const path = { namespace: ref.namespace, name: ref.service };
  const request = await buildRequest(env, ref, template, flags);
  if (request.compose) {
    // An update keeps earlier inputs and counts, which would hide edits of the project. Only its check remains.
    await withAgent(env, flags, (client) => client.call("service", { path }));
    return await sendDeploy(env, flags, request);
  }
  // Only an argument can be a local path. The service's own template is always the registered one.
  const source = request.body.template ?? {
    name: (await withAgent(env, flags, (client) => client.call("service", { path }))).template,
  };
  const body = {
    ...request.body,
    template: source,
    update: rolloutOptions(flags),
    ...holdField(flags),
  };
  if (flags.dryRun) {
    return await printPlan(env, flags, await fetchPlan(env, flags, { ...request, body }), request);
  }
  const confirmed = { ...body, ...confirmField(flags) };
  const answer = await awaitResponse(
    env,
    ref,
    withSources(
      env,
      flags,
      request,
      (client) =>
        whilePlanning(env, ref, deployWithNote(client, request, confirmed, flags.message)),
    ),
  );
  return await reportChange(env, flags, ref, answer, {
    ...request,
    isRelease: true,
    undo: undoCommand(env, ref, answer),
  });
}

/** Returns the request's `confirm` field only if it is set, because older agents reject the field. */
export function confirmField({ confirm }: { readonly confirm?: boolean }): { confirm?: true } {
  return confirm ? { confirm } : {};
}

/** Returns the request's `hold` field only if it is set, because older agents reject the field. */
function holdField({ hold }: RolloutFlags): { hold?: true } {
  return hold ? { hold } : {};
}

/** Converts the rolling update flags to request fields, omitting flags that were not given. */
function rolloutOptions({ parallel, pause, minUptime, rollback }: RolloutFlags) {
  return {
    ...(parallel !== undefined && { parallel }),
    ...(pause !== undefined && { pauseMs: pause }),
    ...(minUptime !== undefined && { minUptimeMs: minUptime }),
    ...(rollback !== undefined && { rollback }),
  };
}

export type ScaleFlags = PlannedFlags & VerboseFlags & { readonly confirm?: boolean };

export async function scaleService(
  env: CliEnvironment,
  flags: ScaleFlags,
  name: string,
  ...counts: readonly string[]
): Promise<number> {
  const ref = parseRef(name, flags.namespace);
  const path = { namespace: ref.namespace, name: ref.service };
  const scale = Object.fromEntries(counts.map(parseScale));
  if (flags.dryRun) {
    const request = { ref, body: { scale } };
    return await printPlan(env, flags, await fetchPlan(env, flags, request), request);
  }
  const answer = await awaitResponse(
    env,
    ref,
    withAgent(
      env,
      flags,
      (client) =>
        whilePlanning(
          env,
          ref,
          client.call("deploy", { path, body: { scale, ...confirmField(flags) } }),
        ),
    ),
  );
  return await reportChange(env, flags, ref, answer, { isRelease: true });
}

export async function restartService(
  env: CliEnvironment,
  flags: PlannedFlags & VerboseFlags,
  name: string,
  ...instances: readonly string[]
): Promise<number> {
  const ref = parseRef(name, flags.namespace);
  const path = { namespace: ref.namespace, name: ref.service };
  const { dryRun } = flags;
  const body = { instances: [...instances], ...(dryRun && { dryRun }) };
  const response = withAgent(env, flags, (client) => client.call("restart", { path, body }));
  if (dryRun) return await printDryRun(env, flags, ref, response);
  return await reportChange(env, flags, ref, await awaitResponse(env, ref, response), {
    isRelease: true,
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
  env: CliEnvironment,
  flags: DeleteFlags,
  name: string,
): Promise<number> {
  const ref = parseRef(name, flags.namespace);
  const path = { namespace: ref.namespace, name: ref.service };
  const { confirm, dryRun, forget, purge, volumes } = flags;
  const query = {
    forget: forget && [...forget],
    purge,
    confirm,
    dryRun,
    ...(volumes && { volumes }),
  };
  const response = withAgent(env, flags, (client) => client.call("delete", { path, query }));
  if (dryRun) return await printDryRun(env, flags, ref, response);
  const answer = await awaitResponse(env, ref, response);
  await printProblems(env, answer.problems);
  const code = await awaitChange(env, flags, ref, answer, {
    unchanged: `No changes: "${formatServiceRef(ref)}" is already being deleted`,
    done: `Deleted "${formatServiceRef(ref)}"`,
    continues: "The deletion continues in the agent",
  });
  const isTable = flags.output === "table" || flags.output === "wide";
  if (code === exitCodes.ok && flags.wait && isTable) await reportSetAsideData(env, flags, ref);
  return code;
}

async function readPlan(env: CliEnvironment, path: string, ref: ServiceRef): Promise<SavedPlan> {
  const words = {
    what: `Cannot read the plan "${path}"`,
    fix: message("Save a new plan: ", suggest("service plan NAME TEMPLATE --save FILE")),
  };
  const bytes = await readFile(env, path, words);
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
