import { type JsonObject, ProblemError, type ServiceRef } from "../../../../base/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import {
  type AttachCommand,
  logName,
  type LogOptions,
  type LogPosition,
} from "../../../runtime/members/attach.ts";
import { requireService } from "../../../services/state/service_state.ts";
import { findJob } from "../../tasks/jobs/job_handler.ts";
import { findRunSpan } from "../../tasks/jobs/run_span.ts";
import { findLocalCommands } from "./attach_commands.ts";
import { findRemoteCommands, hasLocalWorkload } from "./remote_commands.ts";
import { logLinesDefault, readUntil } from "./log_requests.ts";
import { findScriptLogs, isScriptLogName } from "./script_log_commands.ts";
import { withByteOffset } from "./log_files.ts";
import { replicasNamed } from "../../../services/state/named_instances.ts";
import { loadRedactor } from "../../../services/state/redaction.ts";

/** The problems of a request for which no program has a log. */
const noProgramCodes = ["AGENT_NOT_SUPPORTED", "AGENT_INSTANCE_UNKNOWN"];

/** Returns the commands that print the logs of one instance, of a node's replicas, or of a whole service. */
export async function findLogs(
  context: EngineContext,
  ref: ServiceRef,
  name: string | undefined,
  options: LogOptions,
): Promise<AttachCommand[]> {
  if (options.own || options.run !== undefined) {
    return await findProgramLogs(context, ref, name, options);
  }
  const state = await requireService(context.store, ref);
  const scripts = await findScriptLogs(context, ref, name, options);
  if (scripts.length > 0 && name !== undefined && isScriptLogName(state, name)) return scripts;
  const programs = await findProgramLogs(context, ref, name, options).catch(ifNoLog(scripts));
  return [...scripts, ...programs];
}

/** Like `findLogs`, without the output of scripts. */
export async function findProgramLogs(
  context: EngineContext,
  ref: ServiceRef,
  name: string | undefined,
  { here, ...options }: LogOptions,
): Promise<AttachCommand[]> {
  const { lines, since, follow, run, own, after } = options;
  const isJobRun = name !== undefined && run !== undefined;
  const replicas = name === undefined || isJobRun
    ? []
    : replicasNamed(await requireService(context.store, ref), name);
  if (replicas.length > 0) {
    const live = replicas.filter(({ host }) => context.membership.liveness(host) !== "dead");
    const each = (live.length > 0 ? live : replicas).map(({ id }) =>
      findProgramLogs(context, ref, id, { ...options, here, own: own ?? true })
    );
    return (await Promise.all(each)).flat();
  }
  const instance = isJobRun ? findJob(await requireService(context.store, ref), name).id : name;
  const remote = here ? [] : await findRemoteCommands(context, ref, instance, { logs: options });
  const isRemoteOnly = remote.length > 0 &&
    (instance !== undefined || !await hasLocalWorkload(context, ref));
  if (isRemoteOnly) return remote;
  const isWhole = lines === undefined && (since !== undefined || run !== undefined);
  const request = {
    lines: lines ?? logLinesDefault,
    follow,
    times: true,
    ...(own && { own }),
    ...(since !== undefined && isWhole && { sinceMs: Date.parse(since) }),
    ...(isWhole && { all: true }),
    ...(run !== undefined && instance !== undefined &&
      await findRunSpan(context, ref, instance, run)),
  };
  const nameOf = (id: string) => logName(id, context.host);
  const positionOf = (id: string) => after && readUntil(after, nameOf(id));
  const found = await findLocalCommands(
    context,
    ref,
    instance,
    "logs",
    after ? (id) => ({ ...request, ...sinceOptions(positionOf(id), request) }) : request,
  ).catch(ifNoLog(remote));
  // A deploy prints this output without being asked, often into the log of a CI job.
  const redactor = own && isJobRun &&
    await loadRedactor(context, await requireService(context.store, ref));
  const redaction = redactor && { redact: (text: string): string => redactor.text(text) };
  return [
    ...await Promise.all(found.map((command) => {
      const position = positionOf(command.instance);
      const log = { name: nameOf(command.instance), ...(position && { after: position }) };
      return withByteOffset(context.files, { ...command, log, ...redaction }, request.lines);
    })),
    ...remote,
  ];
}

/** Returns a handler that ignores the absence of a program's log, if there are other logs to show. */
function ifNoLog(others: readonly AttachCommand[]): (error: unknown) => AttachCommand[] {
  return (error) => {
    const hasNoLog = error instanceof ProblemError && noProgramCodes.includes(error.problem.code);
    if (hasNoLog && others.length > 0) return [];
    throw error;
  };
}

/** Returns plugin options that request all lines after a position. Log files resume by byte offset instead. */
function sinceOptions(
  position: LogPosition | undefined,
  { sinceMs = 0 }: { readonly sinceMs?: number },
): JsonObject {
  if (position === undefined || "bytes" in position) return {};
  return { sinceMs: Math.max(sinceMs, Math.floor(position.atUs / 1_000)), all: true };
}
