/** Waits for a change of a service, and prints its result. */
import { formatDurationMs, formatServiceRef, type ServiceRef } from "../../../base/mod.ts";
import type { DeployAnswer } from "../../../api/mod.ts";
import { exitCodes } from "../../exit_codes.ts";
import type { OutputFlags, WaitFlags } from "../../parser/flags.ts";
import { followChange, plannedRows, statusAfter } from "../../client/follow_change.ts";
import { formatWarnings } from "../../render/impact.ts";
import { formatValue, printData } from "../../render/output.ts";
import { printProblems } from "../../render/problems.ts";
import { painter } from "../../render/terminal/style.ts";
import type { SourcedRequest } from "../../client/deploy_request.ts";
import type { RolloutFlags, ServiceFlags } from "../../parser/service_flags.ts";
import type { CliEnvironment } from "../../environment.ts";
import { withAgent } from "../../client/with_agent.ts";
import { withScope } from "../../render/suggested_commands.ts";

/** Returns the command that undoes a deploy: delete for a new service, rollback for a changed one, else `undefined`. */
export function undoCommand(
  env: CliEnvironment,
  ref: ServiceRef,
  { generation, changed }: DeployAnswer,
): string | undefined {
  if (generation === 1) {
    return `khutulun ${withScope(env, `service delete ${formatServiceRef(ref)}`)}`;
  }
  return changed
    ? `khutulun ${withScope(env, `service rollback ${formatServiceRef(ref)}`)}`
    : undefined;
}

/** Prints the problems of a service change, then waits for the change to complete. */
export async function reportChange(
  env: CliEnvironment,
  flags: ServiceFlags & OutputFlags & Pick<RolloutFlags, "message" | "verbose"> & WaitFlags,
  ref: ServiceRef,
  answer: DeployAnswer,
  { source, undo, done, unchanged, isRelease }:
    & Partial<Pick<SourcedRequest, "source">>
    & Pick<ChangeMessages, "isRelease">
    & {
      readonly undo?: string;
      /** Override the messages for a completed change and for no change. */
      readonly done?: string;
      readonly unchanged?: string;
    } = {},
): Promise<number> {
  const { problems, generation } = answer;
  await printProblems(env, problems.map((each) => source ? source.toLocalPaths(each) : each));
  return await awaitChange(env, flags, ref, answer, {
    unchanged: unchanged ??
      `No changes: "${formatServiceRef(ref)}" is up to date (generation ${generation})`,
    continues: "The change continues in the agents",
    isRelease,
    toLocalPaths: source?.toLocalPaths,
    ...(done !== undefined && { done }),
    ...(undo !== undefined && { undo }),
  });
}

interface ChangeMessages {
  readonly unchanged: string;
  /** The success message. By default, it states whether the service is ready. */
  readonly done?: string;
  readonly continues: string;
  /** Shows one line for each build, job and replica, unless the user passes `--verbose`. */
  readonly isRelease?: boolean;
  readonly undo?: string;
  /** Adapts the warnings that arrive during the change to the user's files. */
  readonly toLocalPaths?: NonNullable<SourcedRequest["source"]>["toLocalPaths"];
}

/** Waits for a service change to complete (unless `--no-wait`), prints the result and returns the exit code. */
export async function awaitChange(
  env: CliEnvironment,
  flags: ServiceFlags & OutputFlags & Pick<RolloutFlags, "message" | "verbose"> & WaitFlags,
  ref: ServiceRef,
  answer: DeployAnswer,
  messages: ChangeMessages,
): Promise<number> {
  if (flags.message && !answer.changed) {
    env.stderr.write("The message is not stored, because the request changes nothing\n");
  }
  env.stderr.write(formatWarnings(answer, painter(env, env.stderr)));
  const problems = [...answer.problems];
  const planned = messages.isRelease ? plannedRows(answer, flags) : undefined;
  const watch = `khutulun ${withScope(env, `event list ${formatServiceRef(ref)} --watch`)}`;
  const interrupted = `${messages.continues}. To follow it: ${watch}` +
    (messages.undo ? `\nTo undo it: ${messages.undo}` : "");
  const change = { ...answer, problems, planned, interrupted };
  const ended = flags.wait
    ? await followChange(env, flags, ref, change, messages.toLocalPaths)
    : "not waited";
  const urls = ended === "stopped" ? "" : (answer.urls ?? []).map((url) => `  ${url}\n`).join("");
  if (flags.output === "json" || flags.output === "yaml") {
    const { plan: _, request: _request, ...shown } = answer;
    await printData(env, flags.output, {
      ...shown,
      problems,
      ...(ended === "held" && { held: true }),
    });
  } else if (flags.output === "name") {
    env.stdout.write(`${formatServiceRef(ref)}\n`);
  } else if (ended === "held") {
    const hasNewSecret = answer.plan?.secrets?.some(({ change }) => change === "update");
    const service = formatServiceRef(ref);
    env.stdout.write(
      `"${service}" is held (generation ${answer.generation})\n` +
        `To finish the update: khutulun ${
          withScope(env, `service deploy ${service} --continue`)
        }\n` +
        `To undo it: khutulun ${
          withScope(env, `service rollback ${service}${hasNewSecret ? " --restore-secrets" : ""}`)
        }\n`,
    );
  } else if (!answer.changed) env.stdout.write(`${messages.unchanged}\n${urls}`);
  else if (ended === "not waited") env.stdout.write(`${messages.continues}\n${urls}`);
  else {
    const took = formatDurationMs(env.monotonicMs());
    const done = messages.done ??
      `"${formatServiceRef(ref)}" is ${statusAfter[ended]}`;
    env.stdout.write(`${done} (generation ${answer.generation}, ${took})\n${urls}`);
    if (messages.undo) env.stdout.write(await fetchOutputs(env, flags, ref));
  }
  return exitCodes.ok;
}

/** Fetches the service's outputs, formatted for display after a deploy. */
async function fetchOutputs(
  env: CliEnvironment,
  flags: ServiceFlags,
  ref: ServiceRef,
): Promise<string> {
  const path = { namespace: ref.namespace, name: ref.service };
  const outputs = await withAgent(env, flags, (client) => client.call("outputs", { path }));
  return Object.entries(outputs).map(([name, value]) => `  ${name}: ${formatValue(value)}\n`).join(
    "",
  );
}
