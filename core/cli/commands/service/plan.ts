import { formatServiceRef, hasErrors } from "../../../base/mod.ts";
import { exitCodeOf, type PlanView, ProblemsError } from "../../../api/mod.ts";
import type { ComposeFlags } from "../../parser/compose_flags.ts";
import type { ImageFlags, InputFlags, OutputFlags } from "../../parser/flags.ts";
import { painter } from "../../render/terminal/style.ts";
import { formatDifferences } from "../../render/notes.ts";
import { printData } from "../../render/output.ts";
import { formatPlan, formatRootNotice } from "../../render/plan.ts";
import { whilePlanning } from "../../render/terminal/planning_progress.ts";
import { printProblems } from "../../render/problems.ts";
import { buildRequest, type SourcedRequest } from "../../client/deploy_request.ts";
import type { ServiceFlags } from "../../parser/service_flags.ts";
import { parseRef } from "../../parser/service_ref.ts";
import type { CliEnvironment } from "../../environment.ts";
import { awaitWrite, writePrivate } from "../../files/user_files.ts";
import { explainRejectedSecrets, withSources } from "../../client/with_upload.ts";
import { withScope } from "../../render/suggested_commands.ts";

export type PlanFlags = ServiceFlags & InputFlags & ComposeFlags & ImageFlags & OutputFlags & {
  readonly save?: string;
};

export async function planService(
  env: CliEnvironment,
  flags: PlanFlags,
  name: string,
  template?: string,
): Promise<number> {
  const request = await buildRequest(env, parseRef(name, flags.namespace), template, flags);
  const plan = await fetchPlan(env, flags, request);
  const code = await printPlan(env, flags, plan, request);
  if (flags.save !== undefined && code === 0) {
    const text = `${JSON.stringify(plan.saved, null, 2)}\n`;
    await awaitWrite(
      flags.save,
      plan.hasSecretInputs || request.body.secrets
        // A saved plan repeats the inputs and secrets of its request.
        ? writePrivate(env, flags.save, text)
        : env.files.write(flags.save, text),
    );
    env.stderr.write(
      `Saved the plan. To deploy it: khutulun ${
        withScope(env, `service deploy ${formatServiceRef(request.ref)} --plan ${flags.save}`)
      }\n`,
    );
  }
  return code;
}

export async function scriptService(
  env: CliEnvironment,
  flags: ServiceFlags & InputFlags & ComposeFlags,
  name: string,
  template?: string,
): Promise<void> {
  const request = await buildRequest(env, parseRef(name, flags.namespace), template, flags);
  await reviewCompose(env, request);
  const { ref, body, source } = request;
  const path = { namespace: ref.namespace, name: ref.service };
  const { script } = await withSources(
    env,
    flags,
    { source, ref },
    (client) => client.call("script", { path, body }).catch(explainRejectedSecrets(body)),
  );
  env.stdout.write(script);
  for (const secret of Object.keys(body.secrets ?? {})) {
    env.stderr.write(`The script does not contain or store the secret "${secret}"\n`);
  }
}

/** Prints the differences of a compose project to stderr. Throws if the project has unsupported settings. */
export async function reviewCompose(
  env: CliEnvironment,
  { compose }: SourcedRequest,
): Promise<void> {
  if (compose === undefined) return;
  env.stderr.write(formatDifferences(env, compose.notes, painter(env, env.stderr)));
  if (hasErrors(compose.problems)) throw new ProblemsError(compose.problems);
  await printProblems(env, compose.problems);
}

/** Requests a plan from the agent. Positions in problems are mapped to the user's local paths. */
export async function fetchPlan(
  env: CliEnvironment,
  flags: ServiceFlags,
  { ref, body, source }: SourcedRequest,
): Promise<PlanView> {
  const path = { namespace: ref.namespace, name: ref.service };
  return await withSources(
    env,
    flags,
    { source, ref },
    (client) =>
      whilePlanning(env, ref, client.call("plan", { path, body })).catch(
        explainRejectedSecrets(body),
      ),
  );
}

/** Prints a plan in the `-o` format, along with its problems. Returns the exit code. */
export async function printPlan(
  env: CliEnvironment,
  flags: OutputFlags,
  plan: PlanView,
  { source, compose }: SourcedRequest,
): Promise<number> {
  const problems = [
    ...compose?.problems ?? [],
    ...allProblems(plan).map((each) => source ? source.toLocalPaths(each) : each),
  ];
  await printProblems(env, problems);
  if (flags.output === "json" || flags.output === "yaml") {
    const { saved: _, ...shown } = plan; // omit the uploaded files
    await printData(env, flags.output, {
      ...shown,
      ...(compose && { problems, notes: compose.notes }),
    });
  } else if (flags.output === "name") {
    const changed = plan.service.changes.filter((each) => each.change !== "unchanged");
    env.stdout.write(changed.map((each) => `${each.id}\n`).join(""));
  } else {
    const paint = painter(env, env.stdout);
    const parts = [
      hasErrors(problems) ? "" : formatPlan(plan, paint, { isWide: flags.output === "wide" }),
      formatDifferences(env, compose?.notes, paint),
    ];
    env.stdout.write(parts.filter((part) => part !== "").join("\n"));
    if (!hasErrors(problems)) env.stderr.write(formatRootNotice(plan));
  }
  return exitCodeOf(problems);
}

/** Collects a plan's problems without duplicates: the agent may report a problem for both a part and the whole plan. */
function allProblems(plan: PlanView) {
  const all = [
    ...plan.problems,
    ...plan.service.problems,
    ...plan.hosts.flatMap((host) => host.problems),
  ];
  return [...new Map(all.map((each) => [JSON.stringify(each), each])).values()];
}
