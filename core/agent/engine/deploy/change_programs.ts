import { didYouMean, fail, formatServiceRef, message, suggest } from "../../../base/mod.ts";
import { type Instance, isProgram, type Stopped, stoppedBy } from "../../../plan/mod.ts";
import type { ServiceState } from "../../services/state/service_state.ts";
import type { ServiceChange } from "./draft.ts";
import { expandNodeNames, refuseSubstituted } from "../../services/state/named_instances.ts";

/** Restarts the named instances, or else all running programs. A named instance that is stopped is started. */
export function restartChange(state: ServiceState, given: readonly string[]): ServiceChange {
  const names = expandNodeNames(state, given);
  const existing = state.instances.filter(({ want }) => want !== "absent");
  const ids = existing.map(({ id }) => id);
  const unknown = names.find((each) => !ids.includes(each));
  if (unknown !== undefined) refuseUnknown(state, unknown, ids);
  const running = programsOf(state).filter(({ want }) => want === "running");
  if (names.length === 0 && running.length === 0) {
    const service = formatServiceRef(state.ref);
    fail("AGENT_STOPPED", {
      what: `Cannot restart service "${service}"`,
      why: "All its instances are stopped",
      fix: message("Start them: ", suggest(`service start ${service}`)),
    });
  }
  const targets = names.length > 0 ? names : running.map(({ id }) => id);
  const stopped = existing.filter((each) => targets.includes(each.id) && stoppedBy(each));
  return { restart: new Set(targets), stops: new Map(stopped.map(({ id }) => [id, undefined])) };
}

/** Stops the selected programs. Returns `undefined` if none is running. */
export function stopChange(
  state: ServiceState,
  names: readonly string[],
  stopped: Stopped,
): ServiceChange | undefined {
  // A temporary stop, such as for a data export, becomes permanent.
  const running = choosePrograms(state, names, "stop")
    .filter((each) => each.want === "running" || each.stopped?.hold);
  if (running.length === 0) return undefined;
  return { stops: new Map(running.map(({ id }) => [id, stopped])) };
}

/** Starts the selected programs. Returns `undefined` if none is stopped. */
export function startChange(
  state: ServiceState,
  names: readonly string[],
): ServiceChange | undefined {
  const stopped = choosePrograms(state, names, "start").filter((each) => stoppedBy(each));
  if (stopped.length === 0) return undefined;
  return { stops: new Map(stopped.map(({ id }) => [id, undefined])) };
}

/** Returns the instances that are programs, including stopped programs. */
function programsOf({ graph, instances }: ServiceState): Instance[] {
  return instances.filter(({ want, vertex }) =>
    want !== "absent" && isProgram(graph?.spec.clout.vertexes.get(vertex))
  );
}

/** Returns the named programs, or all programs if `names` is empty. */
function choosePrograms(
  state: ServiceState,
  given: readonly string[],
  verb: "stop" | "start",
): readonly Instance[] {
  const names = expandNodeNames(state, given);
  const programs = programsOf(state).filter(({ surge }) => surge === undefined);
  const ids = programs.map(({ id }) => id);
  const other = names.find((each) => !ids.includes(each));
  if (other === undefined) {
    return names.length === 0 ? programs : programs.filter(({ id }) => names.includes(id));
  }
  const named = state.instances.find(({ id, want }) => id === other && want !== "absent");
  if (named === undefined) refuseUnknown(state, other, ids);
  fail("AGENT_NOT_SUPPORTED", {
    what: `Cannot ${verb} ${other}`,
    where: { subject: other },
    why: named.surge === undefined
      ? "It is not a program, but a resource that exists as long as an instance uses it"
      : "It exists only until the update is complete or rolled back",
    fix: `Name a program: ${ids.join(", ")}`,
  });
}

function refuseUnknown(state: ServiceState, instance: string, ids: readonly string[]): never {
  refuseSubstituted(
    "AGENT_INSTANCE_UNKNOWN",
    state,
    instance,
    programsOf(state).map(({ id }) => id),
  );
  fail("AGENT_INSTANCE_UNKNOWN", {
    what: `Service "${formatServiceRef(state.ref)}" has no instance "${instance}"`,
    fix: didYouMean(instance, ids) ?? `Choose one of these instances: ${ids.join(", ")}`,
  });
}
