/** Finds the logs of scripts. The scripts of the instance `web-0` have the log `web-0.scripts`. */
import { hasCapability, type ServiceRef } from "../../../../base/mod.ts";
import { type Instance, isScripted } from "../../../../plan/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import { type AttachCommand, logName, type LogOptions } from "../../../runtime/members/attach.ts";
import { replicasNamed } from "../../../services/state/named_instances.ts";
import { rotatedSuffix, scriptLogPath } from "../../../services/state/script_logs.ts";
import { requireService, type ServiceState } from "../../../services/state/service_state.ts";
import { logLinesDefault, readUntil } from "./log_requests.ts";
import { hasOnlyScripts, remoteLogCommand } from "./remote_commands.ts";

const suffix = ".scripts";

/** Whether a name selects only the log of an instance's scripts. */
export function isScriptLogName({ instances }: ServiceState, name: string): boolean {
  return instances.some(({ id }) => id + suffix === name);
}

/** Returns the commands that print the script logs of an instance, of a node's replicas, or of a whole service. */
export async function findScriptLogs(
  context: EngineContext,
  ref: ServiceRef,
  name: string | undefined,
  { here, ...options }: LogOptions,
): Promise<AttachCommand[]> {
  const state = await requireService(context.store, ref);
  const replicas = name === undefined ? state.instances : replicasNamed(state, name);
  const scripted = scriptedVertexes(state);
  const wanted = state.instances.filter((each) =>
    each.want !== "absent" && each.replaces === undefined && scripted.has(each.vertex) &&
    (replicas.includes(each) || each.id === name || each.id + suffix === name)
  );
  const commands: AttachCommand[] = [];
  for (const instance of wanted) {
    const { id, host } = instance;
    const isNamed = id + suffix === name || id === name && hasOnlyScripts(instance);
    if (host === context.host) {
      // Another agent requests this log by its own name.
      if (!here || isNamed || name === undefined) {
        commands.push(localCommand(context, ref, instance, options));
      }
    } else if (!here && (isNamed || await keepsScriptLogs(context, host))) {
      commands.push(await remoteLogCommand(context, ref, { id: id + suffix, host }, options));
    }
  }
  return commands;
}

/** Returns the vertexes that have scripts, or that are an end of a relationship with scripts. */
function scriptedVertexes({ graph }: ServiceState): Set<string> {
  return new Set([...graph?.spec.clout.vertexes.values() ?? []].flatMap((vertex) => [
    ...isScripted(vertex) ? [vertex.id] : [],
    ...vertex.edges.filter(isScripted).flatMap(({ target }) => [vertex.id, target]),
  ]));
}

async function keepsScriptLogs(
  { membership, store }: EngineContext,
  host: string,
): Promise<boolean> {
  const spec = membership.liveness(host) === "dead" ? undefined : await store.host(host).read();
  return spec !== undefined && hasCapability(spec, "script-logs");
}

function localCommand(
  { host, options: { own } }: EngineContext,
  ref: ServiceRef,
  { id }: Instance,
  { after, follow, lines, since }: LogOptions,
): AttachCommand {
  const name = logName(id + suffix, host);
  const position = after && readUntil(after, name);
  // The reader skips the lines before `since` and before the position.
  const isWhole = position !== undefined || lines === undefined && since !== undefined;
  const count = isWhole ? "+1" : String(lines ?? logLinesDefault);
  const path = scriptLogPath(own, ref, id);
  // The files do not exist until a script has written output.
  const script = follow
    ? 'exec tail -n "$1" -F -- "$2" 2>/dev/null'
    : 'cat -- "$3" "$2" 2>/dev/null | tail -n "$1"';
  return {
    instance: id + suffix,
    argv: ["sh", "-c", script, "sh", count, path, path + rotatedSuffix],
    env: {},
    lines: "timed",
    log: { name, ...(position && { after: position }) },
  };
}
