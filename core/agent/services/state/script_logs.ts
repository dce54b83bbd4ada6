/**
 * The kept output of scripts: one log for each instance, on the instance's host. A relationship's script writes to the
 * log of the end on whose host it runs.
 */
import type { ServiceRef } from "../../../base/mod.ts";
import { ifMissing } from "../../../ports/mod.ts";
import { type AgentContext, formatRfc3339 } from "../../runtime/context/agent_context.ts";
import { readServiceState, type ServiceState } from "./service_state.ts";

/** A log is rotated before it exceeds this size. One rotated log is kept. */
const logBytesMax = 512 * 1024;

export const rotatedSuffix = ".1";

type Context = Pick<AgentContext, "clock" | "files" | "host" | "logger" | "options" | "store">;

export function scriptLogPath(own: string, ref: ServiceRef, instance: string): string {
  return `${directoryOf(own, ref)}/${encodeURIComponent(instance)}.log`;
}

function directoryOf(own: string, { namespace, service }: ServiceRef): string {
  return `${own}/script-logs/${namespace}.${service}`;
}

/** Appends redacted lines to an instance's log. An instance that is being removed has no log, so the agent's log gets them. */
export async function appendScriptLog(
  context: Context,
  state: ServiceState,
  instance: string,
  lines: readonly string[],
): Promise<void> {
  const { clock, files, logger, options: { own } } = context;
  const { ref } = state;
  if (lines.length === 0) return;
  const owner = logOwners(context, state).get(instance);
  if (owner === undefined) {
    const details = { ...ref, instance, output: lines.join("\n") };
    return logger.log("info", "Output of a script of a removed instance", details);
  }
  const at = formatRfc3339(clock.nowMs());
  const bytes = new TextEncoder().encode(lines.map((line) => `${at} ${line}\n`).join(""));
  const path = scriptLogPath(own, ref, owner);
  await files.makeDirectory(directoryOf(own, ref), { parents: true, mode: 0o700 });
  const before = await files.stat(path);
  if (before && before.sizeBytes + bytes.length > logBytesMax) {
    await files.rename(path, path + rotatedSuffix);
  }
  await files.append(path, bytes, { mode: 0o600 });
}

/** Removes the logs of the instances that have left this host. */
export async function pruneScriptLogs(context: Context, ref: ServiceRef): Promise<void> {
  const { files, options: { own }, store } = context;
  const directory = directoryOf(own, ref);
  if (!await files.stat(directory)) return;
  const owners = [...logOwners(context, await readServiceState(store, ref)).values()];
  const paths = owners.map((id) => scriptLogPath(own, ref, id));
  const kept = new Set(paths.flatMap((path) => [path, path + rotatedSuffix]));
  for (const name of await files.list(directory).catch(ifMissing([]))) {
    const path = `${directory}/${name}`;
    if (!kept.has(path)) await files.remove(path).catch(ifMissing(undefined));
  }
  if (kept.size === 0) await files.removeDirectory(directory).catch(ifMissing(undefined));
}

/** Maps each local instance to the id of its log. A surge replica writes to the log of the id that it will take over. */
function logOwners({ host }: Context, { instances }: ServiceState): Map<string, string> {
  const local = instances.filter((each) => each.host === host && each.want !== "absent");
  return new Map(local.map(({ id, replaces }) => [id, replaces ?? id]));
}
