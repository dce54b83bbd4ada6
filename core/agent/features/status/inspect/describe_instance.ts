import {
  formatServiceRef,
  type InstancePhase,
  type Message,
  message,
  messageOf,
  suggest,
  theTemplate,
} from "../../../../base/mod.ts";
import {
  failoverCandidates,
  followsOf,
  formatRequester,
  type Instance,
  isExclusive,
  stoppedBy,
} from "../../../../plan/mod.ts";
import type { ObservedItem } from "../../../../store/mod.ts";
import { because } from "../../../runtime/context/event_text.ts";
import { whyStopped } from "../../../services/state/make_views.ts";
import {
  isAsWanted,
  isOnTrial,
  observedHere,
  phaseOf,
  type ServiceState,
  whyOutdated,
} from "../../../services/state/service_state.ts";
import { hasData } from "../../../services/state/why_not_ready.ts";
import { instanceKey, wire } from "../../../services/state/wiring.ts";

/** Returns the status that the instance's own host reported, ignoring instances with the same id on other hosts. */
export function reportedStatus({ observed }: ServiceState, { id, host, epoch }: Instance) {
  return observed.get(host)?.items.find((each) => each.id === id && each.epoch >= epoch);
}

type ReportedStatus = Pick<ObservedItem, "why" | "code" | "fix" | "parts">;

/** Describes an instance's status in one line, and suggests a fix. */
export function describeInstance(
  state: ServiceState,
  instance: Instance,
  phase: InstancePhase,
  reported: ReportedStatus = {},
): { readonly line: string; readonly fix: Message } {
  const { id, host, want } = instance;
  if (isLeftBehind(state, instance)) {
    return {
      line:
        `${id} was on host "${host}", which is down; the host will stop that old instance when it returns`,
      fix: message(`If host "${host}" will not return: `, suggest(`host lost ${host} --confirm`)),
    };
  }
  if (want === "absent") {
    return {
      line: `${id} is not removed from host "${host}" yet${
        because(reported.why ?? whyOutdated(state, instance))
      }`,
      fix: (reported.code === "AGENT_DATA_MISSING" ? messageOf(reported, "fix") : undefined) ??
        removalFix(state, instance, phase),
    };
  }
  if (phase === "lost") {
    const owner = userWithData(state, instance);
    if (owner) {
      return {
        line: `${id} is lost: host "${host}", which has the data of ${owner.id}, is down`,
        fix: describeInstance(state, owner, phase).fix,
      };
    }
    if (hasData(state, instance)) {
      return {
        line: `${id} is lost: host "${host}", which has its data, is down`,
        fix: message(
          `Start host "${host}": ${id} then resumes. If the host does not return: `,
          suggest(`why ${formatServiceRef(state.ref)}/${id}`),
        ),
      };
    }
    return {
      line: `${id} is lost: host "${host}" is down`,
      fix: hasOnlyPerHostInstances(state, host)
        ? `Start host "${host}": ${id} runs only on that host, and resumes when the host returns`
        : `Start host "${host}", or add a host that can run it`,
    };
  }
  if (phase === "stopped" && stoppedBy(instance)) return describeStopped(state, instance);
  return {
    line: statusLine(state, instance, phase, reported.why),
    fix: suggestFix(state, instance, phase, reported),
  };
}

/** For a port or directory, returns the instance that uses it, if that instance has data on the same host. */
function userWithData(state: ServiceState, instance: Instance): Instance | undefined {
  const clout = state.graph?.spec.clout;
  const vertex = clout?.vertexes.get(instance.vertex);
  if (!clout || !vertex || followsOf(vertex) === undefined) return undefined;
  return wire(clout, state.instances).byId.values().find(({ source, target }) =>
    instanceKey(target) === instanceKey(instance) && source.host === instance.host &&
    hasData(state, source)
  )?.source;
}

/** Whether the service has only per-host instances on this host, which never fail over. */
function hasOnlyPerHostInstances({ graph, instances }: ServiceState, host: string): boolean {
  return graph !== undefined &&
    !failoverCandidates(graph.spec.clout, instances).some((each) => each.host === host);
}

/** Describes who stopped an instance, and how to start it again. */
export function describeStopped(
  state: ServiceState,
  instance: Instance,
): { readonly line: string; readonly fix: Message } {
  const stopped = stoppedBy(instance)!;
  const at = stopped.at && ` (${stopped.at})`;
  const { id } = instance;
  if (stopped.hold === undefined) {
    return { line: `${id} was stopped${formatRequester(stopped)}${at}`, fix: startFix(state, id) };
  }
  const line = `${id} is stopped: ${whyStopped(stopped)}${at}`;
  return { line, fix: "Wait: it starts again automatically" };
}

/** Returns the command that starts the given instances, or the whole service if none are given. */
export function startFix({ ref }: ServiceState, ...instances: readonly string[]): Message {
  return message(
    `To start ${instances.length === 1 ? "it" : "the whole service"} again: `,
    suggest(`service start ${[formatServiceRef(ref), ...instances].join(" ")}`),
  );
}

/** Returns the advice for an instance that still has the status of a version that is being rolled back. */
export function rollbackFix(state: ServiceState, instance: Instance): string | undefined {
  const { asked, away, graph, observed } = state;
  if (!asked?.spec.rolledBack || away.has(instance.host)) return undefined;
  const isBehind = (observed.get(instance.host)?.acted ?? 0) < (graph?.generation ?? 0) ||
    instance.want === "absent" &&
      (phaseOf(state, instance) !== "failed" || whyOutdated(state, instance) !== undefined);
  return isBehind
    ? `Wait: the previous version is being restored on host "${instance.host}"`
    : undefined;
}

/** `--forget` is for a deletion that waits for a dead host. A live host removes its instances without it. */
function removalFix(state: ServiceState, { host }: Instance, phase: InstancePhase): Message {
  if (state.away.has(host)) {
    const service = formatServiceRef(state.ref);
    return message(
      `If host "${host}" will not return: `,
      suggest(`service delete ${service} --forget ${host}`),
    );
  }
  if (phase === "failed") return "Fix the problem above; the agent tries again automatically";
  return `Wait: host "${host}" removes the instance automatically. If the instance remains, check that the host's agent is running`;
}

function statusLine(
  state: ServiceState,
  instance: Instance,
  phase: InstancePhase,
  why: string | undefined,
): string {
  const { id, host } = instance;
  const acted = (state.observed.get(host)?.acted ?? 0) >= (state.graph?.generation ?? 0);
  if (phase === "pending" && !acted) {
    return `${id} is pending: host "${host}" has not applied the change yet`;
  }
  const outdated = whyOutdated(state, instance);
  if (outdated !== undefined) {
    return `${id} is ${phase} in its previous version${because(outdated)}`;
  }
  if (phase === "ready" && isOnTrial(state, instance)) {
    return `${id} is ready, and must stay ready for a moment before the change is complete`;
  }
  const since = phase === "starting" ? reportedStatus(state, instance)?.since : undefined;
  return `${id} is ${phase}${since === undefined ? "" : ` since ${since}`}${because(why)}`;
}

function suggestFix(
  state: ServiceState,
  instance: Instance,
  phase: InstancePhase,
  reported: ReportedStatus,
): Message {
  const { id, host } = instance;
  const service = formatServiceRef(state.ref);
  if (phase === "pending" && reported.why === undefined) {
    return `Wait a moment. If it stays pending, check that the agent runs on host "${host}"`;
  }
  const hasOwnFix = reported.code === "AGENT_DATA_MISSING" ||
    reported.code === "PLUGIN_CANNOT_CHECK";
  const reportedFix = messageOf(reported, "fix");
  if (hasOwnFix && reportedFix !== undefined) return reportedFix;
  if (whyOutdated(state, instance) !== undefined) {
    return message(
      "Wait: the rolling update has not reached this instance. To see which instance delays the update: ",
      suggest(`why ${service}`),
    );
  }
  // A pending instance only waits for a dependency, so another deploy would not help.
  if (phase === "pending") {
    const unreachableHost = unreachablePredecessor(state, instance);
    if (unreachableHost === undefined) {
      return "Wait: the agent starts the instance as soon as the cause above is resolved";
    }
    return message(
      `Wait; or check that host "${unreachableHost}" is off, then: `,
      suggest(`host lost ${unreachableHost} --confirm`),
    );
  }
  if (observedHere(state, instance)?.busy !== undefined && phaseOf(state, instance) !== "failed") {
    return "Wait: the agent continues automatically";
  }
  if (reported.code === "AGENT_UNHEALTHY") {
    const update = state.graph?.spec.clout.service.inputs.size
      ? message(
        "If an input is wrong: ",
        suggest(`service deploy ${service} --input NAME=VALUE`),
        ". ",
      )
      : "";
    return message(
      "See its log: ",
      suggest(`service logs ${service} ${id}`),
      ". ",
      update,
      "If it hangs: ",
      suggest(`service restart ${service} ${id}`),
    );
  }
  if (phase === "stopped" && instance.want === "running") {
    return reportedFix ??
      message(
        "It is not restarted automatically. To start it: ",
        suggest(`service restart ${service} ${id}`),
      );
  }
  return reportedFix ??
    message(
      "Fix the problem above: the agent tries again automatically. If you change ",
      theTemplate,
      ", deploy it again",
    );
}

/** Returns an unreachable host that may still run the previous instance of an exclusive node. */
function unreachablePredecessor(state: ServiceState, instance: Instance): string | undefined {
  if (!state.graph || !isExclusive(state.graph.spec.clout, instance)) return undefined;
  return state.instances.find((each) =>
    each.id === instance.id && each.want === "absent" && state.away.has(each.host)
  )?.host;
}

/**
 * Whether an instance has moved away from a host that is down and awaits removal there. This does not block the
 * service.
 */
export function isLeftBehind(state: ServiceState, instance: Instance): boolean {
  return instance.want === "absent" && !state.asked?.spec.deleting &&
    state.away.has(instance.host) && !isAsWanted(state, instance);
}
