import {
  didYouMean,
  fail,
  formatServiceRef,
  type JsonObject,
  message,
  ProblemError,
  type ServiceRef,
  suggest,
} from "../../../../base/mod.ts";
import { hasTrait, type ItemResponse } from "../../../../plugin/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import type { AttachCommand, ExecOptions } from "../../../runtime/members/attach.ts";
import { currentSnapshot } from "../../../services/items/current_snapshot.ts";
import {
  phaseOf,
  requireService,
  type ServiceState,
} from "../../../services/state/service_state.ts";
import { logSlots } from "./log_slots.ts";
import { findRemoteCommands } from "./remote_commands.ts";
import { refuseSubstituted, replicasNamed } from "../../../services/state/named_instances.ts";

/** Returns the command line that executes `argv` inside an instance. */
export async function findExec(
  context: EngineContext,
  ref: ServiceRef,
  name: string,
  argv: readonly string[],
  { here, oneOff, terminal }: ExecOptions = {},
): Promise<AttachCommand> {
  const state = await requireService(context.store, ref, context.membership);
  const instance = chooseReplica(state, name);
  const vertex = state.graph?.spec.clout.vertexes.get(
    state.instances.find(({ id }) => id === instance)?.vertex ?? "",
  );
  if (oneOff && vertex && !hasTrait(vertex, "runsInUnit")) {
    fail("AGENT_NOT_SUPPORTED", {
      what: `Cannot start a one-off copy of "${name}"`,
      fix: "Name a container or a process",
    });
  }
  const remote = here
    ? []
    : await findRemoteCommands(context, ref, instance, { exec: argv, ...(oneOff && { oneOff }) });
  const [command] = remote.length > 0
    ? remote
    : await findLocalCommands(context, ref, instance, "interact", {
      argv,
      ...(terminal && { terminal }),
      ...(oneOff && { oneOff: context.random.bytes(8).toHex() }),
    });
  return command;
}

/** Returns the id of a node's first ready replica, or else of its first replica. Any other name is returned unchanged. */
export function chooseReplica(state: ServiceState, name: string): string {
  const replicas = replicasNamed(state, name);
  return (replicas.find((each) => phaseOf(state, each) === "ready") ?? replicas.at(0))?.id ?? name;
}

/**
 * Asks plugins for the log or exec commands of local instances. If `options` is a function, each instance gets a
 * separate call.
 */
export async function findLocalCommands(
  context: EngineContext,
  ref: ServiceRef,
  instance: string | undefined,
  verb: "logs" | "interact",
  options: JsonObject | ((instance: string) => JsonObject),
): Promise<AttachCommand[]> {
  const { store, planner, host } = context;
  const state = await requireService(store, ref, context.membership);
  const snapshot = await currentSnapshot(context, state);
  const slots = verb === "logs" ? logSlots(state, host) : undefined;
  const items = planner.items(snapshot).filter(({ item }) =>
    item.kind === "instance" &&
    (instance === undefined ? !slots?.merged.has(item.id) : item.id === instance)
  );
  if (items.length === 0) failUnknownInstance(state, instance, host);
  const violation = items.map(({ confinement }) => confinement?.violation).find(Boolean);
  if (verb === "interact" && violation !== undefined) {
    fail("AGENT_CONFINEMENT", {
      what: `Cannot run a command in "${instance}"`,
      why: violation,
      fix: message("See: ", suggest(`why ${formatServiceRef(ref)}`)),
    });
  }
  const requests = typeof options === "function"
    ? items.map((each) => ({ asked: [each], options: options(each.item.id) }))
    : [{ asked: items, options }];
  const results = await Promise.all(
    requests.map(({ asked, options }) =>
      planner.ask(verb, snapshot.resolver, asked, { ...options, ...slots?.options })
    ),
  );
  const responses = new Map(results.flatMap((each) => [...each.responses]));
  const commands = items.flatMap(({ item }) => commandOf(item.id, responses.get(item.id)));
  if (commands.length > 0) return commands;
  const [found] = results.flatMap(({ problems }) => [...problems.values()]);
  if (found) throw new ProblemError(found);
  fail("AGENT_NOT_SUPPORTED", {
    what: verb === "logs" ? "There is no log to show" : `Cannot run a command in "${instance}"`,
    why: `Plugin "${items[0].plugin.manifest.name}" does not support this`,
    fix: "Name an instance that runs a process or container",
  });
}

function commandOf(instance: string, response: ItemResponse | undefined): AttachCommand[] {
  const command = response?.command;
  if (command === undefined) return [];
  const { argv, env = {}, cwd, lines } = command;
  return [{ instance, argv, env, ...(cwd !== undefined && { cwd }), ...(lines && { lines }) }];
}

export function failUnknownInstance(
  state: ServiceState,
  instance: string | undefined,
  host: string,
): never {
  const service = formatServiceRef(state.ref);
  const ids = state.instances.map((each) => each.id);
  refuseSubstituted("AGENT_INSTANCE_UNKNOWN", state, instance, ids);
  const remote = state.instances.find((each) => each.id === instance && each.host !== host);
  fail("AGENT_INSTANCE_UNKNOWN", {
    what: instance === undefined
      ? `Service "${service}" has no instances on host "${host}"`
      : `Service "${service}" has no instance "${instance}"${remote ? ` on host "${host}"` : ""}`,
    ...(remote && { why: `The instance is on host "${remote.host}"` }),
    fix: didYouMean(instance ?? "", ids) ??
      (ids.length > 0 ? `Name one of: ${ids.join(", ")}` : "Deploy the service first"),
  });
}
