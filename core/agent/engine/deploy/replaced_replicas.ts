/**
 * Decides which old replica a surge replica replaces. The new replica has other ports and addresses, and starts under another id.
 * If anything depends on those, the surge replica is temporary, and the old replica restarts in place.
 */
import { hasCapability, type ServiceRef } from "../../../base/mod.ts";
import { type Clout, hasType, type Vertex } from "../../../clout/mod.ts";
import { exposesReplicas } from "../../../mesh/mod.ts";
import {
  externalNodeOf,
  type Instance,
  instanceId,
  isElastic,
  isOpenToServices,
  isProgram,
  isScripted,
  relativeName,
  scheduleOf,
  serverNodeOf,
  spansHosts,
  targetsAllReplicas,
  withNested,
} from "../../../plan/mod.ts";
import { hasTrait } from "../../../plugin/mod.ts";
import { skipDamaged, type Store } from "../../../store/mod.ts";
import { isRendered } from "../../services/items/artifact_names.ts";
import { readConsumerServices } from "../../services/items/find_callers.ts";
import { isLoadBalancer, readsRelationship } from "../../services/items/replica_clients.ts";
import { reservesType } from "../../services/state/open_ports.ts";
import { allAlive, type ServiceState } from "../../services/state/service_state.ts";
import { hasFiles } from "../../services/state/trusted_ends.ts";

/** Returns those of `nodes` whose surge replica may stay. */
export async function replaceableNodes(
  store: Store,
  ref: ServiceRef,
  clout: Clout,
  nodes: ReadonlySet<string>,
): Promise<string[]> {
  const candidates = [...nodes].filter((node) => {
    const members = withNested(clout, node);
    return members.every((each) => canChangeId(clout, each)) &&
      !needsStableAddress(clout, (each) => members.includes(each));
  });
  if (candidates.length === 0) return [];
  const hosts = await Promise.all((await store.hosts()).map((host) => store.host(host).read()));
  if (hosts.some((each) => each && !hasCapability(each, "slots"))) return [];
  const consumers = clout.vertexes.values().some(isOpenToServices)
    ? await readConsumerServices(ref, clout, { store, presence: allAlive, onError: skipDamaged })
    : [];
  return candidates.filter((node) => {
    const names = withNested(clout, node).map(({ name }) => name);
    const isMember = (vertex: Vertex, viewer: ServiceRef): boolean => {
      const target = externalNodeOf(vertex);
      return target?.service === relativeName(ref, viewer) &&
        names.includes(serverNodeOf(clout, target.node));
    };
    return consumers.every((state) =>
      !needsStableAddress(state.graph!.spec.clout, (each) => isMember(each, state.ref))
    );
  });
}

/** Returns the id of the replaced replica by node: the current choice if it is still a candidate, or else the first candidate. */
export function chooseReplaced(
  { instances }: ServiceState,
  nodes: readonly string[],
  candidatesOf: (node: string) => readonly Instance[],
): ReadonlyMap<string, string> {
  const current = new Set(instances.map(({ replaces, want }) => want === "running" && replaces));
  return new Map(nodes.flatMap((node) => {
    const ids = candidatesOf(node).map(({ index }) => instanceId(node, index));
    return ids.length > 0 ? [[node, ids.find((id) => current.has(id)) ?? ids[0]]] : [];
  }));
}

/** Whether the node is a process or container whose processes, files and scripts do not depend on its instance id. */
function canChangeId({ vertexes }: Clout, vertex: Vertex): boolean {
  const { artifacts, edges, properties } = vertex;
  const incoming = [...vertexes.values()].flatMap((each) => each.edges).filter(({ target }) =>
    target === vertex.id
  );
  const hasFixedAddress = edges.some(({ target }) => {
    const network = vertexes.get(target);
    return network !== undefined && spansHosts(network) && !isElastic(network);
  });
  return isProcessOrContainer(vertex) && !isScripted(vertex) && !hasFixedAddress &&
    !properties.get("mesh") && !artifacts.values().some(isRendered) &&
    [...edges, ...incoming].every((edge) =>
      !isScripted(edge) && !hasFiles(edge) &&
      edge.types.every((type) => type.startsWith("org.khutulun:"))
    );
}

/** Includes pods. */
export function isProcessOrContainer(vertex: Vertex): boolean {
  return hasType(vertex, "org.khutulun:1.0::Process") || hasTrait(vertex, "mountsFiles") ||
    hasTrait(vertex, "groupsWorkloads");
}

/**
 * Whether a client reads the address of a replica only at its start. Besides a client with the address in its variables, that
 * may be any dependent with a port of its own: nginx, for example, resolves the names of its backends once.
 */
function needsStableAddress({ vertexes }: Clout, isMember: (vertex: Vertex) => boolean): boolean {
  return vertexes.values().some((client) => {
    if (!isProgram(client)) return false;
    const mayBeProxy = !isMember(client) &&
      client.edges.some((edge) => hasType(edge, reservesType));
    return client.edges.some((edge) => {
      const target = vertexes.get(edge.target);
      if (target === undefined || !isMember(target)) return false;
      if (exposesReplicas(edge)) {
        return !isLoadBalancer(client) || !targetsAllReplicas(edge) ||
          readsRelationship(client.properties, edge);
      }
      return mayBeProxy && scheduleOf(client) === undefined;
    });
  });
}
