/** The part of a service's status that depends only on its own documents, and is therefore cached in its summary. */
import {
  formatServiceRef,
  type InstancePhase,
  message,
  messageOf,
  suggest,
} from "../../../base/mod.ts";
import { type Instance, isProgram, scheduleOf } from "../../../plan/mod.ts";
import { rolledBackProblem } from "../state/rolled_back.ts";
import {
  observedHere,
  phaseOf,
  serviceProgress,
  type ServiceState,
} from "../state/service_state.ts";
import { hasData, whyNotReady } from "../state/why_not_ready.ts";
import { scriptCauses } from "./script_causes.ts";
import { causeOf, type ServiceCause, type ServiceStatus } from "./service_cause.ts";

/** Decisions may use this status. Views use `readServiceStatuses`, which adds what the service needs from others. */
export function ownStatusOf(state: ServiceState): ServiceStatus {
  const { phase } = serviceProgress(state);
  const programs = state.instances.filter(({ want, vertex }) =>
    want !== "absent" && isProgram(state.graph?.spec.clout.vertexes.get(vertex))
  );
  const stopped = phase === "ready"
    ? programs.filter((each) => phaseOf(state, each) === "stopped")
    : [];
  const exited = stopped.find(({ want }) => want === "running");
  return {
    phase: stopped.length > 0 && stopped.length === programs.length ? "stopped" : phase,
    causes: [
      ...instanceCauses(state),
      ...scriptCauses(state),
      ...exited ? [exitCause(state, exited)] : [],
      ...rollbackCauses(state),
    ],
  };
}

/** Returns at most one failed, one lost and one degraded instance. */
function instanceCauses(state: ServiceState): ServiceCause[] {
  const inPhase = (phase: InstancePhase): Instance[] =>
    state.instances.filter((each) => each.want === "running" && phaseOf(state, each) === phase);
  const lost = inPhase("lost");
  // A lost instance with data is more informative than its lost ports.
  const byData = [...lost.filter((each) => hasData(state, each)), ...lost];
  return [inPhase("failed"), byData, inPhase("degraded")].flatMap((group) => {
    const instance = group.find((each) => whyNotReady(state, each) !== undefined) ?? group.at(0);
    if (instance === undefined) return [];
    const { id, host, vertex } = instance;
    const isJob = scheduleOf(state.graph?.spec.clout.vertexes.get(vertex)) !== undefined;
    const kind = group === byData ? "host" : isJob ? "job" : "instances";
    const why = whyNotReady(state, instance) ?? `${id} is ${phaseOf(state, instance)}`;
    // A last sentence with a colon introduces the omitted lines.
    const what = why.split("\n")[0].replace(/\. [^.]*:$/, "");
    return { ...causeOf(kind, `${formatServiceRef(state.ref)}/${id}`, { what }), host };
  });
}

/** A program that has exited without an error, or was stopped with `systemctl`, is not restarted, so no change waits for it. */
function exitCause(state: ServiceState, instance: Instance): ServiceCause {
  const service = formatServiceRef(state.ref);
  const { why, since, ...advice } = observedHere(state, instance)!;
  const cause = causeOf("exited", service, {
    what: `${instance.id} no longer runs`,
    why,
    fix: messageOf(advice, "fix") ??
      message("To start it: ", suggest(`service restart ${service} ${instance.id}`)),
  });
  return { ...cause, host: instance.host, since };
}

function rollbackCauses({ asked, ref }: ServiceState): ServiceCause[] {
  if (asked?.spec.rolledBack === undefined) return [];
  const found = rolledBackProblem(ref, asked.spec.rolledBack);
  const cause = causeOf("change", `${ref.namespace}/${ref.service}`, found);
  return [{ ...cause, since: asked.spec.asked.at, isWarning: true }];
}
