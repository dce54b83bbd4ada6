/** Places surge replicas after all other instances, so that a surge replica never moves or displaces an instance. */
import { type Message, message, messageOf, type Problem, sameJson } from "../../base/mod.ts";
import { CloutIndex } from "../../clout/mod.ts";
import type { Instance } from "../instances/instance.ts";
import { instantiate, type WantedInstance } from "../instances/instantiate.ts";
import { partsOfInstanceId } from "../instances/names.ts";
import { hasLocalData, stopFirstWarning, surgeNodesOf, whyNoSurge } from "../instances/surges.ts";
import { placementFailure } from "../placement/placement_problems.ts";
import type { CurrentService } from "./current_service.ts";
import { type PlacedInstance, placeInstances, type WantedService } from "./place_instances.ts";
import type { ServicePlanInput } from "./service_plan.ts";

interface Surges {
  readonly wanted: WantedInstance[];
  readonly placed: PlacedInstance[];
  /** A warning for each node that gets no surge replica. */
  readonly problems: Problem[];
}

/** Plans the requested surge replicas. `planned` has the other instances, except for host followers. */
export function planSurges(
  service: WantedService,
  planned: readonly Instance[],
  input: ServicePlanInput,
  current: CurrentService,
): Surges {
  const surges: Surges = { wanted: [], placed: [], problems: [] };
  for (const node of input.surges ?? surgeNodesOf(current.instances.values())) {
    const replicas = planned.filter((each) => nodeOf(each) === node && each.want === "running");
    const replacedId = input.replaced
      ? input.replaced.get(node)
      : current.instances.values().find((each) => each.surge && nodeOf(each) === node)?.replaces;
    const replaced = replicas.find(({ id, stranded }) => id === replacedId && !stranded);
    const model = replaced ?? replicas.find(({ stranded }) => !stranded) ?? replicas.at(0);
    if (model === undefined) continue;
    const obstacle = whyNoSurge(service.clout, service.policies, node);
    if (obstacle !== undefined) {
      surges.problems.push(stopFirstWarning(node, obstacle.why, obstacle.fix));
      continue;
    }
    const indexes = new Map([[node, surgeIndex(node, service, current)]]);
    const index = new CloutIndex(service.clout);
    const parts = instantiate(index, service.policies, input.scale, current, indexes).instances
      .filter(({ surge }) => surge === node);
    const instances = [...service.instances, ...surges.wanted, ...parts];
    const others = [...planned, ...surges.placed];
    const preferred = replaced && input.spread?.has(replaced.id)
      ? emptierHost(
        { ...service, instances: [...service.instances, ...surges.wanted] },
        {
          id: replaced.id,
          others,
        },
        input,
        current,
      )
      : model.host;
    const surge = { parts, others, model, preferred };
    const found = placeSurge(
      { ...service, instances },
      surge,
      { ...input, spread: undefined },
      current,
    );
    if ("why" in found) {
      surges.problems.push(
        stopFirstWarning(
          node,
          message("No host can run a further replica. ", found.why),
          "Let Khutulun choose the port, free resources, or add a host",
        ),
      );
      continue;
    }
    surges.wanted.push(...parts);
    const pairs = replaced && pairParts(parts, replaced, service, planned);
    const isKept = pairs &&
      found.every((each) => canReplace(each, pairs.get(each.id), input, current));
    surges.placed.push(
      ...found.map((each) => isKept ? { ...each, replaces: pairs.get(each.id) } : each),
    );
  }
  return surges;
}

/** Returns the host to which a replica would be spread, which may be its own host. */
function emptierHost(
  service: WantedService,
  { id, others }: {
    readonly id: string;
    readonly others: readonly Pick<Instance, "id" | "host" | "claims">[];
  },
  input: ServicePlanInput,
  current: CurrentService,
): string {
  const pinned = { places: new Map(others.map((each) => [each.id, each])), hosts: new Map() };
  const alone = { ...input, spread: new Set([id]), replaced: undefined };
  const { placed } = placeInstances(service, alone, current, pinned);
  return (placed.find((each) => each.id === id) ?? pinned.places.get(id)!).host;
}

/** Returns the counterpart in the replica `replaced` of each part of a surge replica, by the part's id. */
function pairParts(
  [root, ...nested]: readonly WantedInstance[],
  replaced: Instance,
  service: WantedService,
  planned: readonly Instance[],
): ReadonlyMap<string, Instance | undefined> {
  const pairs = new Map<string, Instance | undefined>([[root.id, replaced]]);
  for (const { id, follows, vertex } of nested) {
    const leader = pairs.get(follows!)?.id;
    const other = service.instances.find((each) =>
      each.vertex.id === vertex.id && each.follows === leader
    );
    pairs.set(id, planned.find((each) => each.id === other?.id));
  }
  return pairs;
}

function canReplace(
  { id, host, vertex }: PlacedInstance,
  old: Instance | undefined,
  { needs }: ServicePlanInput,
  current: CurrentService,
): boolean {
  if (old?.want !== "running" || old.moves) return false;
  // A running surge replica has a slot of the replica for which it was started.
  const existing = current.instances.get(id);
  if (existing && existing.replaces !== old.id) return false;
  // Users reach a fixed port on the old replica's host.
  const hasFixedClaim = needs?.get(vertex.id)?.claims.some(({ want }) => "key" in want);
  // After the exchange of ids, epochs must not go back, and no host may have an id twice.
  const hasMoved = (existing?.epoch ?? Infinity) <= old.epoch;
  const isIdTaken = current.tombstones.some((each) =>
    each.id === old.id && each.host === host || each.id === id && each.host === old.host
  );
  return !hasFixedClaim && !hasMoved && !isIdTaken;
}

/** Returns the index of a node's existing surge replica, or else an index that no replica has, not even a removed one. */
function surgeIndex(node: string, service: WantedService, current: CurrentService): number {
  const wanted = service.instances.filter((each) => nodeOf(each) === node);
  const known = [...current.instances.values(), ...current.tombstones]
    .filter((each) => nodeOf(each) === node);
  const kept = known.find(({ index, surge, want }) =>
    surge !== undefined && want !== "absent" && index >= wanted.length
  );
  return kept?.index ??
    [...wanted, ...known].reduce((next, { index }) => Math.max(next, index + 1), 0);
}

/**
 * Tries the surge replica's current host or else `preferred`, then the host of the replica `model`, then any host. The host of `model` already
 * has the node's image, networks and open ports, and is the only choice if the node has data or a policy ties it to other nodes.
 */
function placeSurge(
  service: WantedService,
  { parts, others, model, preferred }: {
    readonly parts: readonly WantedInstance[];
    readonly others: readonly Pick<Instance, "id" | "host" | "claims">[];
    readonly model: Instance;
    readonly preferred: string;
  },
  input: ServicePlanInput,
  current: CurrentService,
): PlacedInstance[] | { readonly why: Message } {
  const [{ id }] = parts;
  const existing = parts.flatMap((each) => current.instances.get(each.id) ?? []);
  const places = new Map([...others, ...existing].map((each) => [each.id, each]));
  const isTied = parts.some(({ vertex }) => hasLocalData(service.clout, vertex)) ||
    service.policies.colocation.some(({ strictness, templates }) =>
      strictness === "strict" && templates.includes(nodeOf(model))
    );
  const hosts = new Set([
    existing[0]?.host ?? preferred,
    model.host,
    ...isTied ? [] : [undefined],
  ]);
  let why: Message = "Other instances would have to move";
  for (const host of hosts) {
    const pinned = { places, hosts: new Map(host === undefined ? [] : [[id, [host]]]) };
    const { placement, placed } = placeInstances(service, input, current, pinned);
    const refused = [...placement.refused, ...placement.staying].find(({ unit }) =>
      unit.members.some((each) => each.id === id)
    );
    if (refused !== undefined) {
      const reasons = refused.reasons.filter((each) =>
        (host ?? each.host.host.id) === each.host.host.id
      );
      why = messageOf(placementFailure({ ...refused, reasons }), "why")!;
      continue;
    }
    const byId = new Map(placed.map((each) => [each.id, each]));
    const isUndisturbed = others.every(({ id, host, claims }) =>
      byId.get(id)?.host === host && sameJson(byId.get(id)!.claims, claims)
    );
    if (isUndisturbed) return parts.map((each) => byId.get(each.id)!);
  }
  return { why };
}

function nodeOf({ id }: Pick<Instance, "id">): string {
  return partsOfInstanceId(id).node;
}
