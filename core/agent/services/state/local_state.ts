/**
 * Reads a service for the work of one host. If every host read every other host's status, the cost of a rollout would grow with the
 * square of the cluster's size. So a host with independent replicas reads only its own status and a few others.
 * The host of a surge replica reads all statuses, because it ends the update. A host without an instance reads no other status.
 */
import type { ServiceRef } from "../../../base/mod.ts";
import type { Clout, Vertex } from "../../../clout/mod.ts";
import { hasOperations, type Instance, isProgram } from "../../../plan/mod.ts";
import { localPlugins } from "../../../plugin/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import { hasRendered } from "../items/artifact_names.ts";
import { involvesOtherHosts } from "./locality.ts";
import {
  type Presence,
  readDesiredState,
  type ServiceState,
  type UnchangedStatuses,
  withStatuses,
} from "./service_state.ts";
import { wire } from "./wiring.ts";
import { knownCallers } from "./open_ports.ts";

/** With up to this many hosts, reading all statuses is cheaper and quicker than waiting for a rollout summary. */
const fewHostsMax = 8;

const delayPerHostMs = 20;
const delayMaxMs = 1_000;

interface PlacedGraph {
  readonly clout: Clout;
  readonly instances: readonly Instance[];
}

/** A host compares its observations with its last status, so it reads that status unchanged even after a reboot. */
export function reconcilerPresence(self: string, membership: Presence): Presence {
  return {
    liveness: (host) => membership.liveness(host),
    api: (host) => membership.api?.(host),
    boot: (host) => host === self ? undefined : membership.boot?.(host),
  };
}

/** @param planned The graph of a deploy that has not been written yet. */
export async function readLocalState(
  context: Pick<AgentContext, "host" | "membership" | "own" | "store">,
  ref: ServiceRef,
  { planned, unchanged }: {
    readonly planned?: PlacedGraph;
    readonly unchanged?: UnchangedStatuses;
  } = {},
): Promise<ServiceState> {
  const { host, membership, store } = context;
  const desired = await readDesiredState(store, ref, reconcilerPresence(host, membership));
  const { graph, instances } = desired;
  const graphs = [graph && { clout: graph.spec.clout, instances }, planned].filter((it) => !!it);
  if (graph && graphs.every((each) => isUninvolved(each, host))) {
    const state = { ...await withStatuses(store, desired, [host]), onlyHost: host };
    if (!await hasLeftovers(context, state)) return state;
  }
  const isLocal = graphs.length > 0 &&
    graphs.every((each) =>
      isIndependentRemoval(each) ||
      hasIndependentReplicas(each) && !isStoppingOrMoving(each, host) &&
        !surgeHosts(each.instances).includes(host)
    );
  if (!isLocal) {
    const isSameGraph = unchanged !== undefined && unchanged.generation === graph?.generation;
    const others = isSameGraph ? unchanged.hosts.difference(new Set([host])) : undefined;
    return await withStatuses(store, desired, await store.observers(ref), others);
  }
  const own = await withStatuses(store, desired, [host]);
  // A replica waits for the surge replica, and a port stays open until its former clients have changed.
  const related = new Set([
    ...surgeHosts(instances),
    ...own.observed.get(host)?.items.flatMap(({ attributes }) =>
      knownCallers(attributes.callers)
    ) ?? [],
  ]);
  related.delete(host);
  const { observed } = await withStatuses(store, desired, [...related]);
  return { ...own, observed: new Map([...observed, ...own.observed]), onlyHost: host };
}

/** The target of a move and the reader of an export need the statuses, although they have no instance. */
function isUninvolved({ instances }: PlacedGraph, host: string): boolean {
  return instances.every((each) => each.host !== host && !each.moves && !each.stopped?.hold);
}

/** Whether this host has resources or data of a service, whose removal may depend on other hosts. */
async function hasLeftovers(
  { host, own }: Pick<AgentContext, "host" | "own">,
  { observed, ref }: ServiceState,
): Promise<boolean> {
  const { holds = [], items = [] } = observed.get(host) ?? {};
  return holds.length + items.length > 0 || (await own.ledger.of(ref)).size > 0;
}

export function surgeHosts(instances: readonly Instance[]): string[] {
  return instances.filter(({ surge, want }) => surge && want === "running").map(({ host }) => host);
}

/**
 * Whether a service has one program on many hosts, and only the order of a rolling update links the replicas. With a second program,
 * a value could refer to an instance on another host.
 */
export function hasIndependentReplicas(graph: PlacedGraph): boolean {
  const running = graph.instances.filter(({ want }) => want === "running");
  return isOnManyHosts(running) && isOneLocalProgram(graph) &&
    remoteClientsOf(graph).every(({ want }) => want === "absent");
}

/** Whether all replicas are being removed, and none of them waits for an instance on another host. */
export function isIndependentRemoval(graph: PlacedGraph): boolean {
  return graph.instances.every(({ want }) => want === "absent") && isOnManyHosts(graph.instances) &&
    isOneLocalProgram(graph) && remoteClientsOf(graph).length === 0;
}

function isOnManyHosts(instances: readonly Instance[]): boolean {
  return new Set(instances.map(({ host }) => host)).size > fewHostsMax;
}

function isOneLocalProgram({ clout, instances }: PlacedGraph): boolean {
  const nodes = [...new Set(instances.map(({ vertex }) => clout.vertexes.get(vertex)))];
  const program = nodes.find(isProgram);
  const isOfProgram = (node: Vertex): boolean =>
    node === program || !isProgram(node) && program!.edges.some(({ target }) => target === node.id);
  return program !== undefined && !hasRendered(clout) && !hasOperations(clout) &&
    nodes.every((node) => node !== undefined && isOfProgram(node) && !involvesOtherHosts(node)) &&
    instances.every(({ onHold, plugin }) => !onHold && localPlugins.has(plugin));
}

/** Returns the instances that have a relationship with an instance on another host. */
function remoteClientsOf({ clout, instances }: PlacedGraph): Instance[] {
  return [...wire(clout, instances).byId.values()]
    .filter(({ source, target }) => source.host !== target.host).map(({ source }) => source);
}

/** Returns how long a reader of so many statuses collects notifications, instead of reading all statuses for each notification. */
export function statusDelayMs(hosts: number): number {
  return hosts <= fewHostsMax ? 0 : Math.min(hosts * delayPerHostMs, delayMaxMs);
}

/** The old and the new host of a moving instance wait for each other. */
function isStoppingOrMoving({ instances }: PlacedGraph, host: string): boolean {
  const local = new Set(instances.filter((each) => each.host === host).map(({ id }) => id));
  return instances.some(({ id, want }) => want !== "running" && local.has(id));
}
