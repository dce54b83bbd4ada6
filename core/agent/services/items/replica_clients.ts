import type { ServiceRef } from "../../../base/mod.ts";
import {
  type Clout,
  type Edge,
  readGraphCall,
  someCall,
  type Value,
  type Vertex,
} from "../../../clout/mod.ts";
import { exposesReplicas } from "../../../mesh/mod.ts";
import {
  externalNodeOf,
  type Instance,
  type Interruption,
  nodesServedBy,
  partsOfInstanceId,
  relativeName,
  serverNodeOf,
  servesSites,
  type Step,
  targetsAllReplicas,
} from "../../../plan/mod.ts";
import type { HostFacts } from "../../../plugin/mod.ts";
import { podOf } from "../state/pods.ts";
import { isDraining, type ServiceState, servingPhaseOf } from "../state/service_state.ts";
import { isOrdering } from "../state/wiring.ts";
import { isRendered } from "./artifact_names.ts";

/** A service's graph with its placed instances. */
interface PlacedService {
  readonly ref: ServiceRef;
  readonly clout: Clout;
  readonly instances: readonly Instance[];
}

/** Returns a service's graph and instances. The service must have a graph. */
export function placedServiceOf({ ref, graph, instances }: ServiceState): PlacedService {
  return { ref, clout: graph!.spec.clout, instances };
}

/** Whether any node of a graph sends traffic to all replicas of another node. */
export function hasReplicaClients({ vertexes }: Clout): boolean {
  return [...vertexes.values()].some(({ edges }) => edges.some(sendsToAllReplicas));
}

/** Whether a node is a front, or has a rendered file that can list the replicas of another node. */
export function isLoadBalancer(vertex: Vertex): boolean {
  return servesSites(vertex) ||
    [...vertex.artifacts.values()].some(isRendered) && vertex.edges.some(sendsToAllReplicas);
}

/** Whether a node is a load balancer whose leaving replicas keep their lists current. */
export function reloadsUntilRemoval(vertex: Vertex | undefined): boolean {
  return vertex !== undefined && vertex.properties.has("reload_signal") && isLoadBalancer(vertex);
}

/** Returns why a client keeps sending requests over a relationship to a replica that restarts, or `undefined` if it does not. */
export function whyNotDrained(
  client: Vertex,
  edge: Edge,
  server: Vertex,
): Interruption["cause"] | undefined {
  if (!exposesReplicas(edge)) return undefined;
  // A replica that waits for its turn gets no rendered files, so it keeps the addresses of its peers.
  if (client.name === server.name) return "address";
  if (!targetsAllReplicas(edge) || !client.artifacts.values().some(isRendered)) return "address";
  if (!client.properties.has("reload_signal")) return "no-reload";
  return readsRelationship(client.properties, edge) ? "address" : undefined;
}

/** Whether a value reads an attribute of one of its node's relationships, such as `endpoints`. */
export function readsRelationship(value: Value, edge: Edge): boolean {
  return someCall(value, (call) => {
    const read = call.name === "get_attribute" ? readGraphCall(call)?.path.edge : undefined;
    return read ? read.name === edge.name && read.index === edge.index : false;
  });
}

function sendsToAllReplicas(edge: Edge): boolean {
  return targetsAllReplicas(edge) && exposesReplicas(edge);
}

/**
 * Returns the instances of `consumer` that send traffic to a replica of `owner` and can switch to other replicas. The
 * two services may be the same.
 *
 * A client lists the replicas in a rendered file or in variables. Variables change only if a replica is removed, and no
 * client is restarted for a replica that merely restarts.
 */
export function clientsOfReplica(
  replica: Instance,
  owner: PlacedService,
  consumer: PlacedService,
  host: Pick<HostFacts, "systemd">,
): Instance[] {
  const clients = directClientsOf(replica, owner, consumer, host);
  const pod = podOf(owner, replica);
  return pod ? [...new Set([...clients, ...directClientsOf(pod, owner, consumer, host)])] : clients;
}

function directClientsOf(
  replica: Instance,
  owner: PlacedService,
  consumer: PlacedService,
  { systemd }: Pick<HostFacts, "systemd">,
): Instance[] {
  const nodes = nodesServedBy(replica);
  const hasOthers = owner.instances.some((each) =>
    each !== replica && each.want === "running" && nodes.includes(nodeOf(each))
  );
  if (!hasOthers) return [];
  const { vertexes } = consumer.clout;
  const ownerName = relativeName(owner.ref, consumer.ref);
  const isSameService = consumer.ref.service === ownerName;
  const targetsReplica = (edge: Edge) => {
    const target = vertexes.get(edge.target);
    const remote = target && externalNodeOf(target);
    if (remote) {
      return remote.service === ownerName && nodes.includes(serverNodeOf(owner.clout, remote.node));
    }
    return isSameService &&
      (edge.isExact && !replica.handover
        ? edge.target === replica.vertex
        : nodes.includes(target?.name ?? ""));
  };
  const learnsOfChange = (vertex: Vertex, edge: Edge) => {
    if (![...vertex.artifacts.values()].some(isRendered)) {
      return replica.want === "absent" && isOrdering({ edge });
    }
    return replica.want !== "running" ||
      systemd !== "none" && vertex.properties.has("reload_signal");
  };
  const users = new Set<string>();
  for (const [id, vertex] of vertexes) {
    // The view of a single connection also lists a replica until its successor is ready.
    const isListed = replica.handsOver === true && vertex.artifacts.values().some(isRendered);
    const uses = vertex.edges.some((edge) =>
      (isListed ? exposesReplicas(edge) : sendsToAllReplicas(edge)) && targetsReplica(edge) &&
      learnsOfChange(vertex, edge)
    );
    if (uses) users.add(id);
  }
  const names = new Set([...users].map((id) => vertexes.get(id)!.name));
  // The files of a removed node are never rendered again, so its programs use the replica until their removal. If the replica
  // uses such a program too, that program waits for the replica's update.
  const isPredecessor = ({ handover, handsOver }: Instance): boolean =>
    replica.want === "running" && handsOver === true && handover !== undefined &&
    handover.successors.some((each) => names.has(each)) &&
    !(isSameService && handover.clients.includes(nodeOf(replica)));
  return consumer.instances.filter((each) =>
    isPredecessor(each) ||
    users.has(each.vertex) && !(isSameService && each.id === replica.id) &&
      (each.want === "running" ||
        each.want === "absent" && reloadsUntilRemoval(vertexes.get(each.vertex)))
  );
}

/** Whether another ready replica can take over the traffic. A replica whose status was not read counts as ready. */
export function hasOthersServing(state: ServiceState, replica: Instance): boolean {
  return state.instances.some((each) =>
    each !== replica && each.want === "running" && nodesServedBy(replica).includes(nodeOf(each)) &&
    (state.onlyHost !== undefined && !state.observed.has(each.host) ||
      servingPhaseOf(state, each) === "ready" && !isDraining(state, each))
  );
}

function nodeOf({ id }: Instance): string {
  return partsOfInstanceId(id).node;
}

/** Returns the name by which `viewer` refers to a part of `owner`: `web-0` in the same service, else `shop/web-0`. */
export function qualifiedName(name: string, owner: ServiceRef, viewer: ServiceRef): string {
  return owner.service === viewer.service ? name : `${owner.service}/${name}`;
}

/** Returns the key of the step that stops a program before its data changes its owner. The step has no gate. */
export function ownerChangeStopKey(item: string): string {
  return `stop ${item} to change owners`;
}

/** Whether a step stops or restarts a running program. */
export function stopsProgram(
  { gate, item = "", key, do: effect }: Pick<Step, "gate" | "do"> & Partial<Step>,
): boolean {
  if (gate === undefined) return key === ownerChangeStopKey(item);
  return gate === "stop" || "end" in effect || isCommandOf("restart", effect);
}

/** Whether a step makes a program read its files, by starting or reloading the program. */
export function rereadsFiles({ gate, do: effect }: Pick<Step, "gate" | "do">): boolean {
  return gate === "start" || isCommandOf("reload", effect);
}

function isCommandOf(verb: string, effect: Step["do"]): boolean {
  return "exec" in effect && effect.exec.argv[0] === "systemctl" &&
    effect.exec.argv.includes(verb);
}
