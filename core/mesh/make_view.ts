import type { JsonObject, ServiceRef } from "../base/mod.ts";
import {
  externalNodeOf,
  followsOf,
  type Instance,
  isCertificate,
  partsOfInstanceId,
  servesSites,
  siteFeaturesOf,
} from "../plan/mod.ts";
import { type ExternalReplicas, externalTargets } from "./external_replicas.ts";
import {
  exposesReplicas,
  type PlacedService,
  portOfRelationship,
  portsOf,
  type Related,
  type ReservedPort,
} from "./endpoints.ts";
import type { FlapDamper } from "./flap_damper.ts";
import type { Replica, ServiceView, View } from "./view.ts";
import { removedReplica } from "./predecessors.ts";
import { withGuardedAliases } from "./guarded_aliases.ts";
import { offeredSites } from "./offered_sites.ts";

/** A placed service together with the status that its hosts report. */
export interface ObservedService extends PlacedService {
  readonly instances: readonly Instance[];
  /** The address of each host, by host id. */
  readonly addresses: ReadonlyMap<string, string>;
  /**
   * The phase that the instance's host reports. It is `pending` until the host has seen the instance's current epoch.
   */
  readonly phaseOf: (instance: Instance) => Replica["phase"];
  /** Whether the instance must get no new traffic: it is draining, or is a surge replica or a successor below its minimum uptime. */
  readonly isEnding?: (instance: Instance) => boolean;
  /** Flap damping. If absent, the reported phases take effect immediately. */
  readonly steadiness?: Pick<FlapDamper, "isServing">;
  /** Returns the attributes that one host has reported. For a replica that moves, `attributes` has only those of the new host. */
  readonly attributesOn?: (host: string) => ReadonlyMap<string, JsonObject>;
}

/** All the data needed to build the views of a service. */
export interface KnownService extends ObservedService {
  readonly ref: ServiceRef;
  readonly generation: number;
  /** When the state was read, RFC 3339. */
  readonly asOf: string;
  readonly inputs: JsonObject;
  /** Returns the inputs of an instance's substituting template, which hide the service's inputs. */
  readonly innerInputsOf?: (instance: Instance) => JsonObject;
  readonly propertiesOf: (instance: Instance) => JsonObject;
  /** The replicas of nodes in other services, by the id of the vertex that represents the node. */
  readonly elsewhere?: ReadonlyMap<string, ExternalReplicas>;
  /** The cluster's sites, if the service has a front. */
  readonly sites?: View["sites"];
}

/**
 * Whether a replica should get new traffic: it is meant to run, is ready, and is not draining. A replica that waits for
 * its turn in a rolling update keeps serving. Changes to the graph apply immediately, whereas changes of readiness are
 * damped.
 */
export function acceptsTraffic(service: ObservedService, instance: Instance): boolean {
  return instance.want === "running" && isServing(service, instance);
}

function isServing(service: ObservedService, instance: Instance): boolean {
  const isReady = service.steadiness?.isServing(instance) ?? service.phaseOf(instance) === "ready";
  return isReady && !service.isEnding?.(instance);
}

/** Returns an instance's view, which includes only the targets of the instance's own relationships. */
export function viewFrom(service: KnownService, instance: Instance): View {
  const { generation, asOf, inputs, addresses, attributes, clout, elsewhere, ref } = service;
  const ends = service.relatedTo(instance).filter(({ edge }) => exposesReplicas(edge));
  const edges = clout.vertexes.get(instance.vertex)?.edges.filter(exposesReplicas) ?? [];
  const { to, all } = groupReplicas(
    service,
    edges.map(({ target }) => nameOf(service, target)),
    ends,
  );
  for (const edge of edges) {
    const copies = elsewhere?.get(edge.target);
    if (copies === undefined) continue;
    const led = externalTargets(edge, copies, instance.host);
    to[nameOf(service, edge.target)] = led.to;
    all[nameOf(service, edge.target)] = led.all;
  }
  const vertex = clout.vertexes.get(instance.vertex);
  return {
    instance: instance.id,
    service: ref.service,
    ...{ generation, asOf },
    inputs: { ...inputs, ...service.innerInputsOf?.(instance) },
    self: {
      host: instance.host,
      address: addresses.get(instance.host) ?? "",
      ports: portNumbers(service, instance),
      properties: service.propertiesOf(instance),
      attributes: attributes.get(instance.id) ?? {},
    },
    ...{ to, all },
    ...(servesSites(vertex) && {
      sites: service.sites &&
        withGuardedAliases(offeredSites(service.sites, vertex), siteFeaturesOf(vertex)),
    }),
  };
}

function nameOf({ clout }: KnownService, vertex: string): string {
  return clout.vertexes.get(vertex)?.name ?? vertex;
}

/** Returns the replicas of each node of a service, excluding ports and directories. */
export function replicasOfService(service: ObservedService): Pick<ServiceView, "to" | "all"> {
  const { clout, instances } = service;
  const nodes = [...clout.vertexes.values()].filter((each) =>
    followsOf(each) === undefined && !each.substitution && !externalNodeOf(each) &&
    !isCertificate(each)
  );
  const names = new Set(nodes.map(({ name }) => name));
  const ends = instances.filter((each) => names.has(nodeOf(each))).map((target) => ({ target }));
  return groupReplicas(service, names, ends);
}

type End = Pick<Related, "target"> & Partial<Related>;

/**
 * Groups relationship targets by node, as serving replicas (`to`) and desired replicas (`all`). Fails open: if no
 * replica is serving, `to` lists all replicas that should be running, because the reported status may be wrong or
 * stale.
 */
function groupReplicas(
  service: ObservedService,
  nodes: Iterable<string>,
  ends: readonly End[],
): Record<"to" | "all", Record<string, readonly Replica[]>> {
  const wanted = new Map<string, End>();
  for (const end of ends) {
    const { id, want } = end.target;
    if (want !== "absent" && !wanted.has(id)) wanted.set(id, end);
  }
  const all: Record<string, readonly Replica[]> = {};
  const to: Record<string, readonly Replica[]> = {};
  const byNode = Map.groupBy(wanted.values(), ({ target }) => nodeOf(target));
  const moving = service.instances.filter(({ handsOver }) => handsOver);
  for (const node of nodes) {
    const copies = (byNode.get(node) ?? []).sort((a, b) => a.target.index - b.target.index)
      .map(({ target, edge }) => ({ target, edge, copy: replicaAt(service, { target, edge }) }));
    const serving = copies.flatMap(({ copy, ...end }) =>
      acceptsTraffic(service, end.target) ? copy : predecessorAt(service, end, moving) ?? []
    );
    // A site finds the replicas of removed nodes by its name.
    const waiting = copies.find(({ edge, target }) =>
      edge && target.want === "running" && !acceptsTraffic(service, target)
    );
    if (waiting) serving.push(...removedBefore(service, node, waiting));
    const running = copies.filter(({ target }) =>
      target.want === "running" && !(target.surge && service.isEnding?.(target))
    );
    all[node] = copies.filter(({ target }) => target.surge === undefined).map(({ copy }) => copy);
    to[node] = serving.length > 0
      ? serving
      : running.map(({ copy }) => ({ ...copy, doubtful: true }));
  }
  return { to, all };
}

/** Returns the replica on the previous host of a replica that moves, if it still serves there. */
function predecessorAt(
  service: ObservedService,
  { target, edge }: End,
  moving: readonly Instance[],
): Replica | undefined {
  const previous = moving.find((each) => each.id === target.id && isServing(service, each));
  if (previous === undefined || target.want !== "running" || !service.attributesOn) {
    return undefined;
  }
  // Relationships target the ports on the new host, which have the same ids as the ports on the previous host.
  const attributes = service.attributesOn(previous.host);
  return replicaAt({ ...service, attributes }, { target: previous, edge });
}

/** Returns the programs of removed nodes that still serve. */
export function servingTombstones(service: ObservedService): Instance[] {
  return service.instances.filter((each) =>
    each.handover && service.phaseOf(each) === "ready" && !service.isEnding?.(each)
  );
}

/** Returns the serving replicas of the removed nodes that `node` succeeds. A renamed port is matched by its position. */
function removedBefore(service: ObservedService, node: string, { edge, target }: End): Replica[] {
  const removed = servingTombstones(service).filter(({ handover }) =>
    handover!.successors.includes(node)
  );
  return removed.flatMap((program) => {
    const old = program.handover!.ports;
    const ports = portsOf(service, target).flatMap(({ name }, at) => {
      const port = old.find(({ id }) => partsOfInstanceId(id).node === name) ?? old.at(at);
      return port ? { name, old: port } : [];
    });
    const port = portOfRelationship(edge!, ports)?.old;
    const numbers = Object.fromEntries(ports.map(({ name, old }) => [name, old.number]));
    return port ? { ...removedReplica(service, program, port), ports: numbers } : [];
  });
}

function nodeOf({ id }: Instance): string {
  return partsOfInstanceId(id).node;
}

function replicaAt(service: ObservedService, { target, edge }: End): Replica {
  const ports = listedPortsOf(service, target);
  const targetPort = edge ? portOfRelationship(edge, ports) : ports[0];
  return {
    instance: target.id,
    index: target.index,
    host: target.host,
    address: targetPort?.address ?? service.addresses.get(target.host) ?? "",
    ...(targetPort?.port !== undefined && { port: targetPort.port }),
    ports: portNumbers(service, target),
    phase: service.phaseOf(target),
    attributes: service.attributes.get(target.id) ?? {},
  };
}

/** A ready replica keeps serving on a renamed port before its host has reported the port under the new name. */
function listedPortsOf(service: ObservedService, replica: Instance): readonly ReservedPort[] {
  return portsOf(service, replica).map((each) => {
    const isUnreported = each.port === undefined && each.instance.host === replica.host &&
      service.phaseOf(replica) === "ready";
    const claim = isUnreported && each.instance.claims.find(({ name }) => name === "port");
    return claim ? { ...each, port: Number(claim.key) } : each;
  });
}

function portNumbers(service: ObservedService, instance: Instance): Record<string, number> {
  return Object.fromEntries(
    listedPortsOf(service, instance).flatMap(({ name, port }) =>
      port === undefined ? [] : [[name, port]]
    ),
  );
}
