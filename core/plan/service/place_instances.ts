import { formatServiceRef, type Problem, sameJson } from "../../base/mod.ts";
import type { Clout } from "../../clout/mod.ts";
import type { CurrentService } from "./current_service.ts";
import { hasTeardown } from "../graph/operations.ts";
import { type HeldData, mayHoldData } from "../instances/held_data.ts";
import type { Claim, Instance } from "../instances/instance.ts";
import type { Wanted, WantedInstance } from "../instances/instantiate.ts";
import { type HostInventory, isDownOrLeft } from "../placement/inventory.ts";
import { place } from "../placement/placer.ts";
import type { PlacementPolicies } from "../policies/placement_policies.ts";
import { occupiedHosts } from "./occupied_paths.ts";
import { repurposedPorts } from "./repurposed_ports.ts";
import type { ServicePlanInput } from "./service_plan.ts";
import type { Placement, PlacementUnit } from "../placement/types.ts";
import { makeUnits } from "../placement/make_units.ts";

/** A graph with its policies and desired instances, before placement. */
export interface WantedService extends Wanted {
  readonly clout: Clout;
  readonly policies: PlacementPolicies;
}

/** An instance with its chosen host. */
export interface PlacedInstance extends Pick<WantedInstance, "id" | "vertex" | "index" | "surge"> {
  readonly host: string;
  readonly claims: readonly Claim[];
  /** Messages about the claims that the instance takes over from other instances. */
  readonly handed: readonly string[];
  /** The instance waits for its host, which is down. */
  readonly isStranded: boolean;
  /** For a part of a surge replica, the planned instance that it replaces. */
  readonly replaces?: Instance;
}

type Places = ReadonlyMap<string, Pick<Instance, "host" | "claims">>;

/**
 * Chooses a host for each instance, except for host followers. `pinned` overrides the current place of instances, and
 * binds further instances to a host.
 */
export function placeInstances(
  wanted: WantedService,
  input: ServicePlanInput,
  current: CurrentService,
  pinned?: {
    readonly places: Places;
    readonly hosts: ReadonlyMap<string, readonly string[]>;
  },
): { readonly placement: Placement; readonly placed: PlacedInstance[]; problems: Problem[] } {
  const { units, problems } = makeUnits({
    ...withNewNumbers(input, current, pinned?.places ?? currentPlaces(input, current)),
    ref: input.ref,
    instances: wanted.instances,
    policies: wanted.policies,
    needs: input.needs ?? new Map(),
    dataOn: new Map([...pinned?.hosts ?? [], ...boundHosts(wanted, input, current)]),
    returnsTo: hostsWithTeardown(wanted.clout, current),
    excluded: occupiedHosts(wanted.clout, input),
  });
  const spread = spreadUnits(wanted, units, input);
  const placement = place(units, { isAsBefore: input.isAsBefore, spread });
  return { placement, placed: placedInstances(wanted.instances, placement), problems };
}

function currentPlaces(
  { returning }: ServicePlanInput,
  { hosts, instances }: CurrentService,
): Places {
  const back = returning?.filter(({ host }) => !hosts.get(host)?.isDraining) ?? [];
  if (back.length === 0) return instances;
  return new Map([...instances, ...back.map((each) => [each.id, each] as const)]);
}

/** Returns the keys of the units that consist of one replica to spread, with its ports and nested instances. */
function spreadUnits(
  { instances }: WantedService,
  units: readonly PlacementUnit[],
  { replaced, spread }: ServicePlanInput,
): ReadonlySet<string> | undefined {
  if (spread === undefined) return undefined;
  const moving = spread.difference(new Set(replaced?.values()));
  const followers = new Set(instances.filter(({ follows }) => follows).map(({ id }) => id));
  const isMoving = ({ key, members }: PlacementUnit): boolean =>
    moving.has(key) &&
    members.every(({ id, replaces }) => !replaces && (id === key || followers.has(id)));
  return new Set(units.filter(isMoving).map(({ key }) => key));
}

/** Returns the hosts and the current places, in which the automatic numbers of repurposed Ports belong to no instance. */
function withNewNumbers(
  input: ServicePlanInput,
  { hosts, instances }: CurrentService,
  places: Places,
): { readonly hosts: HostInventory[]; readonly current: Places } {
  const ids = repurposedPorts(input);
  if (ids.size === 0) return { hosts: [...hosts.values()], current: places };
  const isOld = (claim: HostInventory["claims"][number]): boolean =>
    ids.has(claim.instance) && formatServiceRef(claim) === formatServiceRef(input.ref);
  const isUnchanged = (id: string): boolean =>
    sameJson(places.get(id)!.claims, instances.get(id)?.claims);
  return {
    hosts: [...hosts.values()].map((host) => ({
      ...host,
      claims: host.claims.map((each) => isOld(each) ? { ...each, instance: "" } : each),
    })),
    current: new Map(
      [...places].map((
        [id, each],
      ) => [id, ids.has(id) && isUnchanged(id) ? { ...each, claims: [] } : each]),
    ),
  };
}

/**
 * Returns the hosts that may be running the teardown scripts of removed instances, by instance id. If such an instance returned to
 * another host, for example in a rollback, the teardown could undo its new setup.
 */
function hostsWithTeardown(
  clout: Clout,
  { hosts, tombstones }: CurrentService,
): Map<string, string> {
  const pending = tombstones.filter(({ host, vertex }) => {
    const [inventory, node] = [hosts.get(host), clout.vertexes.get(vertex)];
    return inventory && !isDownOrLeft(inventory) && !inventory.isCordoned &&
      !inventory.isDraining &&
      node && [node, ...node.edges].some(hasTeardown);
  });
  return new Map(pending.map(({ host, id }) => [id, host]));
}

/** Returns the hosts to which instances are bound by their data or by a user's choice. */
function boundHosts(
  { clout, instances }: WantedService,
  { restores = [], sentTo, unbound }: ServicePlanInput,
  { held }: CurrentService,
): ReadonlyMap<string, readonly string[]> {
  return new Map([
    ...hostsWithData(clout, instances, held),
    ...restores.flatMap(({ users, host }) => users.map((id) => [id, [host]] as const)),
    ...[...sentTo ?? []].map(([id, host]) => [id, [host]] as const),
  ].filter(([id]) => !unbound?.has(id)));
}

function placedInstances(
  instances: readonly WantedInstance[],
  { places, staying }: Placement,
): PlacedInstance[] {
  const stranded = new Set(
    staying.filter(({ unit }) => isDownOrLeft(unit.current!.host)).map(({ unit }) => unit.key),
  );
  const found = new Map<string, Omit<PlacedInstance, "id" | "vertex" | "index">>();
  for (const [key, { hostState, claims }] of places) {
    for (const [id, each] of claims) {
      const handed = each.flatMap((claim) => {
        const holder = hostState.ownHolder(claim, id);
        return holder === undefined
          ? []
          : [`takes ${claim.kind} ${claim.key} over from "${holder}"`];
      });
      found.set(id, {
        host: hostState.host.id,
        claims: each,
        handed,
        isStranded: stranded.has(key),
      });
    }
  }
  return instances.flatMap(({ id, vertex, index, surge }) => {
    const place = found.get(id);
    return place ? [{ id, vertex, index, ...(surge !== undefined && { surge }), ...place }] : [];
  });
}

/** Returns the hosts to which instances are bound by their data, by instance id. */
function hostsWithData(
  clout: Clout,
  instances: readonly WantedInstance[],
  newest: ReadonlyMap<string, readonly HeldData[]>,
): Map<string, readonly string[]> {
  const bound = new Map<string, readonly string[]>();
  for (const { id, vertex } of instances) {
    const used = new Set(vertex.edges.map(({ target }) => target));
    const hosts = (newest.get(id) ?? []).filter(({ directory }) => {
      const node = clout.vertexes.get(directory.vertex);
      return used.has(directory.vertex) && node !== undefined && mayHoldData(node);
    }).map(({ host }) => host);
    if (hosts.length > 0) bound.set(id, [...new Set(hosts)]);
  }
  return bound;
}
