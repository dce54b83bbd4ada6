/**
 * Read models of services. `readServiceState` loads a `ServiceState` from shared storage, and the other files in this
 * folder derive phases, relationships, health and API views from that state.
 */
import {
  fail,
  formatServiceRef,
  type InstancePhase,
  mapConcurrently,
  message,
  type ObservedPhase,
  type ServicePhase,
  type ServiceRef,
  suggest,
} from "../../../base/mod.ts";
import {
  type Instance,
  isDirectoryNode,
  isProgram,
  scheduleOf,
  slotsOn,
} from "../../../plan/mod.ts";
import type {
  GraphSpec,
  ObservedItem,
  ObservedSpec,
  ServiceSpec,
  StateDocument,
  Store,
} from "../../../store/mod.ts";
import type { Membership } from "../../runtime/members/membership.ts";
import { isAway } from "../../runtime/members/liveness.ts";
import { instanceOfDrainEntry, withCurrentIds, withoutEarlierBoot } from "./current_status.ts";
import { isOfScripts } from "./edge_scripts.ts";
import { podOf } from "./pods.ts";

/** The stored state of one service: request, graph and host statuses. The views in this folder derive from it. */
export interface ServiceState {
  readonly ref: ServiceRef;
  /** The newest request, apart from an interrupted deletion. */
  readonly asked?: StateDocument<ServiceSpec>;
  /** The newest request, if it is an interrupted deletion or a superseded rollback. It has no effect, but uses a generation number. */
  readonly ineffectiveRequest?: StateDocument<ServiceSpec>;
  readonly graph?: StateDocument<GraphSpec>;
  /** The graph's instances, including tombstones. */
  readonly instances: readonly Instance[];
  /** The status that each host has reported. */
  readonly observed: ReadonlyMap<string, ObservedSpec>;
  /** Set if `observed` has only the statuses that this host needs. The instances of other hosts then look pending. See `readLocalState`. */
  readonly onlyHost?: string;
  /** Set if some statuses are from an earlier read, because no notification has reported a change. */
  readonly isPartlyRead?: boolean;
  /** The service's hosts that are dead or have left. Their last status is stale. */
  readonly away: ReadonlySet<string>;
  /** Returns a host's address, if gossip knows the address. */
  readonly addressOf?: (host: string) => string | undefined;
  /** Returns a host's current boot, if it is known. */
  readonly bootOf?: (host: string) => string | undefined;
}

/** The part of the membership that is needed to read a service. */
export type Presence = Pick<Membership, "liveness"> & Partial<Pick<Membership, "api" | "boot">>;

/** Treats every host as alive, for callers that need only the stored documents. */
export const allAlive: Presence = { liveness: () => "alive" };

/** `listed` may return stale documents from a cached directory listing. Use `newest` before making a decision. */
export type Reading = "listed" | "newest";

/** Reads a service. If the service does not exist, `asked` and `graph` are both absent. */
export async function readServiceState(
  store: Store,
  ref: ServiceRef,
  presence: Presence = allAlive,
  reading: Reading = "listed",
): Promise<ServiceState> {
  const [desired, listed] = await Promise.all([
    readDesiredState(store, ref, presence, reading),
    store.observers(ref),
  ]);
  // A stale listing may omit a host that has just reported its first status, and that may already hold data.
  const asNamed = reading === "newest" ? desired.instances.map(({ host }) => host) : [];
  return await withStatuses(store, desired, [...new Set([...listed, ...asNamed])]);
}

type DesiredState = Omit<ServiceState, "observed" | "onlyHost" | "isPartlyRead">;

/** The hosts whose statuses were read under this graph generation, and are not known to have changed since. */
export interface UnchangedStatuses {
  readonly generation: number;
  readonly hosts: ReadonlySet<string>;
}

export async function withStatuses(
  store: Store,
  desired: DesiredState,
  hosts: readonly string[],
  unchanged?: ReadonlySet<string>,
): Promise<ServiceState> {
  const specs = await Promise.all(hosts.map((host) => {
    const status = store.observed(desired.ref, host);
    return unchanged?.has(host) && status.lastRead?.() || status.read();
  }));
  const { bootOf, graph, instances } = desired;
  const slotted = instances.filter(({ slot }) => slot !== undefined);
  const isJob = (id: string): boolean =>
    instances.some((each) =>
      each.id === id && scheduleOf(graph?.spec.clout.vertexes.get(each.vertex)) !== undefined
    );
  const observed = new Map<string, ObservedSpec>();
  for (const [at, host] of hosts.entries()) {
    const status = specs[at] && withCurrentIds(specs[at], slotsOn(slotted, host));
    if (status) observed.set(host, withoutEarlierBoot(status, bootOf?.(host), isJob));
  }
  return { ...desired, observed, ...(unchanged && { isPartlyRead: true }) };
}

export async function readDesiredState(
  store: Store,
  ref: ServiceRef,
  presence: Presence,
  reading: Reading = "listed",
): Promise<DesiredState> {
  const [latest, graph] = await Promise.all([
    store.asked(ref)[reading](),
    store.graph(ref)[reading](),
  ]);
  // A request is written before its graph, so a request that is older than the graph comes from a stale listing.
  const isStale = graph !== undefined && (latest?.generation ?? 0) < graph.spec.serviceGeneration;
  const newest = isStale ? await store.asked(ref).newest() : latest;
  const requests = await separateIneffectiveRequest(store, ref, newest, graph);
  const instances = instancesOf(graph);
  const away = awayAmong([...new Set(instances.map((each) => each.host))], presence);
  const addressOf = (host: string) => presence.api?.(host)?.host;
  const bootOf = (host: string) => presence.boot?.(host);
  return { ref, ...requests, graph, instances, away: new Set(away), addressOf, bootOf };
}

/**
 * A deletion takes effect when its graph is written. An automatic rollback applies only to the graph that has failed, so it never
 * takes effect if another change has written the next graph.
 */
function isIneffective(
  { generation, spec }: StateDocument<ServiceSpec>,
  graph: NonNullable<ServiceState["graph"]>,
): boolean {
  if (generation <= graph.spec.serviceGeneration) return false;
  const isSuperseded = spec.asked.rollbackTo !== undefined && spec.rolledBack !== undefined &&
    spec.rolledBack.from < graph.generation;
  return spec.deleting === true || isSuperseded;
}

/** Finds the newest request that is in effect, or can still take effect. */
async function separateIneffectiveRequest(
  store: Store,
  ref: ServiceRef,
  newest: ServiceState["asked"],
  graph: ServiceState["graph"],
): Promise<Pick<ServiceState, "asked" | "ineffectiveRequest">> {
  let asked = newest;
  while (graph && asked && isIneffective(asked, graph)) {
    asked = await store.asked(ref).at(asked.generation - 1);
  }
  const hasEarlier = asked !== newest && asked !== undefined && !asked.spec.deleting;
  return hasEarlier ? { asked, ineffectiveRequest: newest } : { asked: newest };
}

export function awayAmong(hosts: readonly string[], presence: Presence): string[] {
  return hosts.filter((host) => isAway(presence.liveness(host)));
}

/** The limit on concurrent service reads: enough to hide the storage latency, without starving other readers. */
const readsMax = 16;

export async function readServiceStates(
  store: Store,
  refs: readonly ServiceRef[],
  presence: Presence = allAlive,
): Promise<ServiceState[]> {
  const read = (ref: ServiceRef) => readServiceState(store, ref, presence);
  const states = await mapConcurrently(refs, readsMax, read);
  return states.filter(({ asked, graph }) => asked !== undefined || graph !== undefined);
}

export async function requireService(
  store: Store,
  ref: ServiceRef,
  presence: Presence = allAlive,
  reading: Reading = "listed",
): Promise<ServiceState> {
  const state = await readServiceState(store, ref, presence, reading);
  if (state.asked === undefined && state.graph === undefined) {
    fail("AGENT_SERVICE_UNKNOWN", {
      what: `There is no service "${formatServiceRef(ref)}"`,
      fix: message("See: ", suggest("service list")),
    });
  }
  return state;
}

/** Returns a graph's instances, which the store treats as opaque JSON. */
export function instancesOf(graph: StateDocument<GraphSpec> | undefined): readonly Instance[] {
  return (graph?.spec.instances ?? []) as unknown as readonly Instance[];
}

export function isDirectory({ graph }: ServiceState, { vertex }: Instance): boolean {
  const node = graph?.spec.clout.vertexes.get(vertex);
  return node !== undefined && isDirectoryNode(node);
}

/** Returns an item's status from the host that has reported the newest epoch. */
export function observedItem(state: ServiceState, id: string): ObservedItem | undefined {
  let newest: ObservedItem | undefined;
  for (const spec of state.observed.values()) {
    const found = spec.items.find((each) => each.id === id);
    if (found && (newest === undefined || found.epoch > newest.epoch)) newest = found;
  }
  return newest;
}

export function isRemoved(state: ServiceState, instance: Instance): boolean {
  const removed = state.observed.get(instance.host)?.removed ?? [];
  return removed.some(({ id, epoch }) => id === instance.id && epoch >= instance.epoch);
}

interface ServiceProgress {
  readonly phase: Exclude<ServicePhase, "stopped">;
  readonly done: number;
  readonly total: number;
}

/** Returns a service's progress. Pending removals on hosts that are down do not prevent it from being ready. */
export function serviceProgress(state: ServiceState): ServiceProgress {
  const generation = state.graph?.generation ?? 0;
  const wanted = state.instances.filter((each) => each.want !== "absent");
  const isDeleting = state.asked?.spec.deleting ?? false;
  const removing = state.instances.filter((each) =>
    each.want === "absent" && !isRemoved(state, each) && (isDeleting || !state.away.has(each.host))
  );
  const phases = wanted.map((each) => phaseOf(state, each));
  const done =
    wanted.filter((each, at) =>
      (phases[at] === "ready" || phases[at] === "stopped") && !whyOutdated(state, each) &&
      !isOnTrial(state, each)
    ).length;
  const acted = haveActed(state, generation);
  const total = wanted.length;
  if (isDeleting) {
    return {
      phase: "deleting",
      done: state.instances.length - removing.length,
      total: removing.length,
    };
  }
  if (phases.includes("failed")) return { phase: "failed", done, total };
  if (failedScripts(state).length > 0) {
    return { phase: done === total ? "degraded" : "failed", done, total };
  }
  if (wanted.some(({ onHold }) => onHold)) {
    // A package waits with the held programs that use it.
    const waiting = wanted.filter((each, at) =>
      (each.onHold || !isProgram(state.graph!.spec.clout.vertexes.get(each.vertex))) &&
        phases[at] === "ready" && whyOutdated(state, each) ||
      phases[at] === "pending" && observedHere(state, each)?.code === "WAIT_TURN"
    );
    if (acted && done + waiting.length === total) return { phase: "held", done, total };
  } else if (
    done === total && acted && removing.length === 0 &&
    wanted.every(({ restoring, surge }) => !surge && !restoring) &&
    !reportedScripts(state).some(({ busy, outdated }) => busy ?? outdated)
  ) return { phase: "ready", done, total };
  const isDegraded = phases.includes("degraded") || phases.includes("lost");
  return { phase: isDegraded ? "degraded" : "working", done, total };
}

export type ReportedScripts = ObservedItem & { readonly host: string };

/** Returns the statuses of the relationships' scripts. A host that has lost its instances may still tear a relationship down. */
export function reportedScripts(state: ServiceState): ReportedScripts[] {
  const { away, graph, instances, observed } = state;
  return [...observed].flatMap(([host, { acted, items }]) => {
    const scripts = items.filter(({ id }) => isOfScripts(id));
    const isCurrent = scripts.length > 0 && !away.has(host) &&
      (acted === graph?.generation || instances.some((each) => each.host === host));
    return isCurrent ? scripts.map((each) => ({ ...each, host })) : [];
  });
}

export function failedScripts(state: ServiceState): ReportedScripts[] {
  return reportedScripts(state).filter(({ phase }) => phase === "failed");
}

/** Whether every live host has applied the given graph generation or a newer one. */
export function haveActed(
  { instances, away, observed }: ServiceState,
  generation: number,
): boolean {
  const hosts = new Set(instances.map((each) => each.host));
  return [...hosts].every((host) =>
    away.has(host) || (observed.get(host)?.acted ?? 0) >= generation
  );
}

/** Whether an instance has reached its desired state in the newest generation. */
export function isAsWanted(state: ServiceState, instance: Instance): boolean {
  if (whyOutdated(state, instance) !== undefined) return false;
  const phase = phaseOf(state, instance);
  if (instance.want === "absent") return phase === "absent";
  return phase === (instance.want === "stopped" ? "stopped" : "ready");
}

/** Whether an instance's host is down, and no other host could take the instance. */
export function isStranded({ away }: ServiceState, { host, stranded }: Instance): boolean {
  return stranded === true && away.has(host);
}

/**
 * Whether a resource such as a port is degraded but usable: programs start, and an operator must fix the rest. A
 * degraded directory is never usable, because writes are lost while its file system is not mounted.
 */
export function isDegradedButUsable(
  state: ServiceState,
  instance: Instance,
  phase: InstancePhase,
): boolean {
  const vertex = state.graph?.spec.clout.vertexes.get(instance.vertex);
  // A job whose last run failed is usable: it runs again on schedule or on request.
  return phase === "degraded" && !isDirectory(state, instance) &&
    (!isProgram(vertex) || scheduleOf(vertex) !== undefined);
}

/** Returns the status that an instance's own host has reported. */
export function observedHere(state: ServiceState, instance: Instance): ObservedItem | undefined {
  return state.observed.get(instance.host)?.items.find(({ id }) => id === instance.id);
}

/** Returns the reason why an instance still runs an older generation, or `undefined` if it is current. */
export function whyOutdated(state: ServiceState, instance: Instance): string | undefined {
  return observedHere(state, instance)?.outdated;
}

/** Whether an instance is being drained before a stop or restart. */
export function isDraining(
  { graph, instances, observed }: ServiceState,
  { id, host, index }: Instance,
): boolean {
  const draining = observed.get(host)?.ending?.map(instanceOfDrainEntry) ?? [];
  if (draining.length === 0) return false;
  // A pod drains together with each of its members.
  return draining.includes(id) ||
    graph !== undefined &&
      instances.some((each) =>
        each.host === host && each.index === index && draining.includes(each.id) &&
        podOf({ clout: graph.spec.clout, instances }, each)?.id === id
      );
}

/** Whether the current update has changed an instance that has not passed the minimum-uptime check yet. */
export function isOnTrial(state: ServiceState, instance: Instance): boolean {
  const trial = observedHere(state, instance)?.trial;
  return trial !== undefined && state.graph !== undefined && trial === trialOf(state.graph.spec);
}

/** Whether an instance is a surge replica that is not ready, or has not passed the minimum-uptime check yet. */
export function isUnprovenSurge(state: ServiceState, instance: Instance): boolean {
  return instance.surge !== undefined &&
    (phaseOf(state, instance) !== "ready" || observedHere(state, instance)?.trial !== undefined);
}

/** Returns the request generation of the current or most recent update. */
export function trialOf(
  { serviceGeneration, trial }: Pick<GraphSpec, "serviceGeneration" | "trial">,
) {
  return trial ?? serviceGeneration;
}

/**
 * Returns an instance's phase: `pending` until its host reports the newest epoch, and `lost` while its host is down.
 */
export function phaseOf(state: ServiceState, instance: Instance): InstancePhase {
  if (instance.want === "absent" && isRemoved(state, instance)) return "absent";
  if (state.away.has(instance.host)) return "lost";
  const seen = observedHere(state, instance);
  return seen !== undefined && seen.epoch >= instance.epoch ? seen.phase : "pending";
}

/** Returns the phase that matters to clients: a replica whose old version still serves after a failed update is ready. */
export function servingPhase(
  status?: Pick<ObservedItem, "phase" | "serves">,
): ObservedPhase | undefined {
  return status?.serves ? "ready" : status?.phase;
}

/** Like `phaseOf`, but returns the `servingPhase`. */
export function servingPhaseOf(state: ServiceState, instance: Instance): InstancePhase {
  const phase = phaseOf(state, instance);
  return phase === "failed" ? servingPhase(observedHere(state, instance))! : phase;
}

/**
 * Whether an instance has failed, is unhealthy, or is on a down host. Clients with other replicas do not wait for it.
 */
export function isUnavailable(state: ServiceState, instance: Instance): boolean {
  const phase = phaseOf(state, instance);
  return phase === "failed" || phase === "degraded" || phase === "lost";
}
