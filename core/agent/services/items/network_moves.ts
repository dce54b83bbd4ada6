/**
 * Orders an update that moves clients and servers from one container network to another. A container resolves only the names on its
 * own networks, so a server needs a replica on each network until its clients have moved:
 *
 * 1. A client waits until a replica of each of its servers is ready on the new network.
 * 2. A server's last replica on the old network waits until its clients have moved, and their replaced replicas have stopped.
 *
 * A server is a node with several replicas. Its clients are the nodes that require it. Names need no relationship, so each node
 * with one replica counts as a client too. If a server requires its client, directly or not, no order helps, and neither waits.
 */
import type { JsonObject, WaitReason } from "../../../base/mod.ts";
import type { Clout } from "../../../clout/mod.ts";
import { type Instance, outermost, partsOfInstanceId, scheduleOf } from "../../../plan/mod.ts";
import { resolvesNames } from "./network_members.ts";
import {
  isUnprovenSurge,
  observedHere,
  type ServiceState,
  servingPhaseOf,
} from "../state/service_state.ts";

type AttributesOf = (instance: Instance) => JsonObject | undefined;

/** The replicas of one node that requires a network. */
interface Replicas {
  readonly name: string;
  readonly count: number;
  readonly moved: readonly Instance[];
  /** The replicas that will leave another network when they join this network. */
  readonly unmoved: readonly Instance[];
  /** The replicas that do not serve yet, and will start on this network. */
  readonly unready: readonly Instance[];
  /** A replica that is being removed still runs, on the networks that it had before the update. */
  readonly hasLeaving: boolean;
}

/** Returns the instances on all hosts that must not join their new network yet. `attributesOf` provides the networks' names. */
export function waitingForNetworkMove(
  state: ServiceState,
  attributesOf: AttributesOf,
): ReadonlyMap<string, WaitReason> {
  const { clout } = state.graph!.spec;
  const waiting = new Map<string, WaitReason>();
  const hold = (instances: readonly Instance[], why: string): void => {
    for (const { id } of instances) waiting.set(id, { code: "WAIT_TURN", why });
  };
  for (const network of clout.vertexes.values().filter(resolvesNames)) {
    const nodes = replicasOn(state, attributesOf, network.id);
    for (const server of nodes.filter(({ count, unmoved }) => count > 1 && unmoved.length > 0)) {
      for (const client of nodes.filter((each) => isClient(clout, each, server))) {
        if (server.moved.length === 0) {
          const event = `a replica of ${server.name} is ready on network "${network.name}"`;
          hold(client.unmoved, `it keeps running until ${event}`);
          hold(client.unready, `it waits until ${event}`);
        } else if (client.unmoved.length > 0 || client.hasLeaving) {
          const event = `${client.name} has moved to network "${network.name}"`;
          hold(server.unmoved.slice(-1), `it keeps running until ${event}`);
        }
      }
    }
  }
  return waiting;
}

function replicasOn(
  state: ServiceState,
  attributesOf: AttributesOf,
  network: string,
): Replicas[] {
  const { vertexes } = state.graph!.spec.clout;
  const running = state.instances.filter(({ want }) => want === "running");
  const names = new Map(
    running.map((each) => [`${each.host} ${each.vertex}`, attributesOf(each)?.network_name]),
  );
  const nameOn = (host: string, vertex: string): unknown => names.get(`${host} ${vertex}`);
  const sideOf = (instance: Instance): "moved" | "unmoved" | "unready" | "neither" => {
    const { joined } = observedHere(state, instance)?.attributes ?? {};
    if (servingPhaseOf(state, instance) !== "ready") return "unready";
    // No name leads to a surge replica before it has passed its minimum-uptime check.
    if (!Array.isArray(joined) || isUnprovenSurge(state, instance)) return "neither";
    const name = nameOn(instance.host, network);
    if (joined.some((each) => each === name)) return "moved";
    const wanted = vertexes.get(instance.vertex)!.edges.map(({ target }) =>
      nameOn(instance.host, target)
    );
    return !instance.onHold && joined.some((each) => !wanted.includes(each))
      ? "unmoved"
      : "neither";
  };
  const members = running.filter(({ vertex }) => {
    const node = vertexes.get(vertex);
    return node?.edges.some(({ target }) => target === network) && scheduleOf(node) === undefined;
  });
  return [...Map.groupBy(members, ({ vertex }) => vertexes.get(vertex)!.name)].map(
    ([name, replicas]) => {
      const sorted = replicas.toSorted((one, other) => one.index - other.index);
      const { moved = [], unmoved = [], unready = [] } = Object.groupBy(sorted, sideOf);
      const hasLeaving = state.instances.some((each) =>
        each.want === "absent" && partsOfInstanceId(each.id).node === name &&
        ["ready", "degraded"].includes(servingPhaseOf(state, each))
      );
      return { name, count: replicas.length, moved, unmoved, unready, hasLeaving };
    },
  );
}

function isClient(clout: Clout, client: Replicas, server: Replicas): boolean {
  if (client === server || requiredBy(clout, server.name).has(client.name)) return false;
  return client.count === 1 || requiredBy(clout, client.name).has(server.name);
}

/** Returns a node and the nodes that it requires, directly or not. A pod stands for its members. */
function requiredBy(clout: Clout, node: string): ReadonlySet<string> {
  const found = new Set([node]);
  for (const name of found) {
    for (const vertex of clout.vertexes.values()) {
      if (outermost(clout, vertex).name !== name) continue;
      for (const { target } of vertex.edges) {
        const required = clout.vertexes.get(target);
        if (required) found.add(outermost(clout, required).name);
      }
    }
  }
  return found;
}
