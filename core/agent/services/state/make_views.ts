import {
  formatRequester,
  type Instance,
  isProgram,
  nodesOnEachHost,
  restoreHold,
  scheduleOf,
  siteUrlsIn,
  type Stopped,
  stoppedBy,
} from "../../../plan/mod.ts";
import { failurePartsOf } from "./failure_parts.ts";
import { describeHold, viewHold } from "./held_update.ts";
import {
  isRemoved,
  observedHere,
  observedItem,
  phaseOf,
  serviceProgress,
  type ServiceState,
} from "./service_state.ts";
import type { EachHostView, InstanceView, ServiceFacts, State } from "./views.ts";
import { whyNotReady } from "./why_not_ready.ts";
import { imageTraitOf } from "../../../plugin/mod.ts";

export function describeService(state: ServiceState): ServiceFacts {
  const { done } = serviceProgress(state);
  const asked = state.asked?.spec;
  const stopped = state.instances.flatMap((each) => {
    const { at, by } = stoppedBy(each) ?? {};
    return at === undefined || by === undefined ? [] : [{ instance: each.id, at, by }];
  });
  const wanted = state.instances.filter((each) => each.want !== "absent" && !each.surge);
  const held = viewHold(state);
  const eachHost = viewEachHost(state);
  const why = describeHold(state);
  const urls = asked?.deleting ? [] : siteUrlsIn(state.graph?.spec.clout);
  const { parent } = asked?.asked ?? {};
  return {
    ref: state.ref,
    template: asked ? asked.template.name : "",
    generation: state.graph?.generation ?? 0,
    ready: wanted.filter((each) => phaseOf(state, each) === "ready").length,
    wanted: asked?.deleting ? done : wanted.length,
    changed: asked?.asked.at ?? "",
    ...(parent && { parent: { service: parent.service, by: parent.by } }),
    ...(stopped.length > 0 && { stopped }),
    ...(eachHost.length > 0 && { eachHost }),
    ...(urls.length > 0 && { urls }),
    ...(held && { held }),
    ...(why !== undefined && { why }),
  };
}

/** Returns the replica counts of the nodes that run on each host, in policy order. */
export function viewEachHost(state: ServiceState): EachHostView[] {
  const { graph, instances } = state;
  if (graph === undefined) return [];
  const { clout } = graph.spec;
  return nodesOnEachHost(clout).map((node) => {
    const replicas = instances.filter(({ vertex, want }) =>
      want !== "absent" && clout.vertexes.get(vertex)?.name === node
    );
    const ready = replicas.filter((each) => phaseOf(state, each) === "ready").length;
    return { node, ready, wanted: replicas.length };
  });
}

/** Returns the views of a service's instances in id order, without removed instances. */
export function viewInstances(
  state: ServiceState,
  owned: (host: string, item: string) => readonly string[],
): InstanceView[] {
  return state.instances.filter((each) => !isRemoved(state, each) || each.want !== "absent")
    .map((each) => viewInstance(state, each, owned(each.host, each.id)));
}

function viewInstance(
  state: ServiceState,
  instance: Instance,
  owned: readonly string[],
): InstanceView {
  // For an instance that is being removed, use its own host's status: another host may run the same id.
  const seen = instance.want === "absent"
    ? observedHere(state, instance)
    : observedItem(state, instance.id);
  const stopped = stoppedBy(instance);
  const why = whyNotReady(state, instance) ?? (stopped && whyStopped(stopped));
  const code = phaseOf(state, instance) === "lost" ? undefined : seen?.code;
  const vertex = state.graph?.spec.clout.vertexes.get(instance.vertex);
  const trait = vertex && imageTraitOf(vertex);
  const image = trait && (vertex.properties.get(trait.property) ?? seen?.attributes.podman_image);
  return {
    ref: state.ref,
    id: instance.id,
    ...(vertex && { node: vertex.name }),
    ...(isProgram(vertex) && { runs: true }),
    ...(scheduleOf(vertex) !== undefined && { isJob: true }),
    ...(typeof image === "string" && { image }),
    ...(instance.surge !== undefined && { isSurge: true }),
    type: shortType(vertex?.types[0]),
    host: instance.host,
    want: instance.want,
    phase: shownPhase(state, instance),
    state: stateOf(state, instance),
    ...(why !== undefined && { why }),
    ...failurePartsOf(state, instance),
    ...(seen?.restarts && { restarts: seen.restarts }),
    ...(code !== undefined && { code }),
    ...(seen !== undefined && { since: seen.failedSince ?? seen.since }),
    plugin: instance.plugin,
    claims: instance.claims.map(({ kind, key }) => `${kind}/${key}`),
    owned,
    attributes: seen?.attributes ?? {},
  };
}

export function whyStopped(stopped: Stopped): string {
  if (stopped.hold === restoreHold) {
    return "its shared volume is being restored; it restarts afterwards";
  }
  return stopped.hold === undefined
    ? `it was stopped${formatRequester(stopped)}`
    : `its data is being exported${formatRequester(stopped)}; it restarts afterwards`;
}

/** An instance that is being removed is shown as `removing`, even if it is still ready. */
function shownPhase(state: ServiceState, instance: Instance): InstanceView["phase"] {
  const phase = phaseOf(state, instance);
  return instance.want === "absent" && phase !== "failed" ? "removing" : phase;
}

/** Shortens `org.khutulun:1.0::Process` to `Process`. */
export function shortType(type: string | undefined): string {
  return type?.split("::").at(-1) ?? "";
}

/**
 * Returns an instance's display state. An instance that awaits a rolling update is `ready`; a degraded or lost instance is `failed`.
 */
export function stateOf(state: ServiceState, instance: Instance): State {
  if (instance.want === "absent") {
    const hasMoved = state.instances.some((each) =>
      each.id === instance.id && each.want !== "absent"
    );
    return hasMoved ? "moved" : "stopped";
  }
  const phase = phaseOf(state, instance);
  if (phase === "ready") return "ready";
  if (phase === "failed" || phase === "degraded" || phase === "lost") return "failed";
  return phase === "stopped" && instance.want === "stopped" ? "stopped" : "waits";
}
