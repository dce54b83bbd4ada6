import { formatServiceRef, hasErrors, type Problem } from "../base/mod.ts";
import {
  hashText,
  type HeldData,
  type HostInventory,
  type Instance,
  isDownOrLeft,
  mayHoldData,
  planService,
  type ServiceHostUsage,
  type ServicePlanInput,
  takeoverOrder,
} from "../plan/mod.ts";
import { type HostChanges, hostsAfter } from "./hosts_after.ts";
import { type Placed, World } from "./world.ts";

/** A service to plan or replan in a rehearsal. */
export interface RehearsedService {
  readonly placing: Omit<ServicePlanInput, "hosts">;
  /** The current hosts, with the details that this service needs. */
  readonly hosts: readonly HostInventory[];
  /** Whether the resource requests of other services are counted. */
  readonly countsRequests: boolean;
  /** Whether the service is deployed before the hosts change. */
  readonly isDeployed?: boolean;
}

export interface RehearsalInput {
  readonly changes: HostChanges;
  /** The services that the changes may affect, in the order in which the store lists them. */
  readonly services: readonly RehearsedService[];
  /** The host usage of every service, by service name. */
  readonly shares: ReadonlyMap<string, readonly ServiceHostUsage[]>;
}

/** The result for one service in one simulated order. */
export interface PlayedService extends Placed {
  /** The current instances, except for instances that a new template removes. */
  readonly before: readonly Instance[];
  readonly problems: readonly Problem[];
  readonly scale?: ServicePlanInput["scale"];
}

/** The result of simulating one order. */
export interface Played {
  /** In the order of the input. */
  readonly services: readonly PlayedService[];
  /** The final resource usage of the cluster. */
  readonly world: World;
}

/**
 * The maximum number of placement rounds. Unplaced instances are retried, because instances that moved free up
 * capacity.
 */
const triesMax = 3;

/** The range of simulated time, in arbitrary units, that a host needs to replan one service. */
const [fastest, slowest] = [10, 30];
/** All hosts detect a failure within this simulated time. */
const seenWithin = 60;

/**
 * Simulates one order in which hosts replan their services. Yields after each step, so that the caller can do other
 * work.
 */
export function* play(input: RehearsalInput, order: number): Generator<void, Played> {
  const world = new World(input.shares);
  const found = new Map<RehearsedService, PlayedService>();
  for (const service of input.services.filter(({ isDeployed }) => isDeployed)) {
    found.set(service, deploy(service, input.changes, world));
    yield;
  }
  let waiting = input.services.filter((each) => !hasErrors(found.get(each)?.problems ?? []));
  for (let tries = 0; tries < triesMax && waiting.length > 0; tries++) {
    for (const action of actionsOf(waiting, input.changes, order)) {
      action(world, found);
      yield;
    }
    const stuck = waiting.filter((each) => isStuck(each, input.changes, found.get(each)!));
    const hasMoved = forgetRemoved(waiting, input.changes, world, found);
    waiting = hasMoved ? stuck : [];
  }
  return { services: input.services.map((each) => found.get(each)!), world };
}

function deploy(
  { placing, hosts, countsRequests }: RehearsedService,
  { add }: HostChanges,
  world: World,
): PlayedService {
  const { ref, clout, before } = placing;
  const there = world.hostsFor(ref, hostsAfter(hosts, { add }), countsRequests);
  const { instances, problems } = planService({ ...placing, hosts: there });
  const known = before?.instances ?? [];
  const service = { ref, clout: clout!, problems, scale: placing.scale };
  if (hasErrors(problems)) return { ...service, instances: known, before: known };
  world.put({ ref, clout: clout!, instances });
  const wanted = new Set(instances.filter(({ want }) => want !== "absent").map(({ id }) => id));
  return { ...service, instances, before: known.filter(({ id }) => wanted.has(id)) };
}

/**
 * Returns the data directories that a service will hold after starting. Each directory binds an instance to a host.
 */
function dataHeldBy({ clout, instances }: Placed): readonly HeldData[] {
  return instances.flatMap((directory) => {
    const node = clout.vertexes.get(directory.vertex);
    if (node === undefined || !mayHoldData(node) || directory.want === "absent") return [];
    const users = instances.filter(({ host, vertex, want }) =>
      host === directory.host && want !== "absent" &&
      clout.vertexes.get(vertex)?.edges.some(({ target }) => target === directory.vertex)
    ).map(({ id }) => id);
    return users.length > 0 ? [{ directory, host: directory.host, users }] : [];
  });
}

type Action = (world: World, found: Map<RehearsedService, PlayedService>) => void;

/**
 * Returns the simulated actions in time order. A host reads the state, plans a service, and writes the plan slightly
 * later, without seeing the writes of other hosts in between.
 */
function actionsOf(
  services: readonly RehearsedService[],
  changes: HostChanges,
  order: number,
): readonly Action[] {
  const random = (text: string, below: number) => hashText(`${order} ${text}`) % below;
  const events: { readonly at: number; readonly turn: Action }[] = [];
  const byHost = Map.groupBy(services, (each) => placerOf(each, changes));
  for (const [host, own] of byHost) {
    let at = byHost.size === 1 ? 0 : random(host, seenWithin);
    for (const service of own) {
      const name = formatServiceRef(service.placing.ref);
      let planned: PlayedService;
      const read: Action = (world) => planned = replan(service, changes, world);
      const write: Action = (world, found) => {
        const { before = planned.before } = found.get(service) ?? {};
        found.set(service, { ...planned, before });
        world.put(planned);
      };
      events.push({ at, turn: read });
      at += fastest + random(`${host} ${name}`, slowest - fastest);
      events.push({ at, turn: write });
    }
  }
  return events.sort((a, b) => a.at - b.at).map(({ turn: action }) => action);
}

/**
 * Returns the host that replans a service. After a failure, this is the first host in the takeover order. In a drain,
 * one host replans all services.
 */
function placerOf({ placing, hosts }: RehearsedService, changes: HostChanges): string {
  const after = hostsAfter(hosts, changes);
  const gone = new Set(after.filter(isDownOrLeft).map(({ id }) => id));
  const isLost = placing.before?.instances.some(({ host, want }) =>
    want !== "absent" && gone.has(host)
  );
  const alive = after.filter(({ liveness }) => liveness === "alive").map(({ id }) => id);
  return isLost && !changes.isGivenUp ? takeoverOrder(placing.ref, alive)[0] ?? "" : "";
}

function replan(
  { placing, hosts, countsRequests, isDeployed }: RehearsedService,
  changes: HostChanges,
  world: World,
): PlayedService {
  const { ref, clout } = placing;
  const placed = world.placed(ref);
  const { lose, isGivenUp } = changes;
  const { instances, problems } = planService({
    ...placing,
    ...(placed && { before: placed, comparable: placed.clout, removed: [], isAsBefore: true }),
    ...(isDeployed && placed && { held: dataHeldBy(placed) }),
    ...(isGivenUp && { forget: lose }),
    hosts: world.hostsFor(ref, hostsAfter(hosts, changes), countsRequests),
  });
  const before = placed?.instances ?? placing.before?.instances ?? [];
  return {
    ref,
    clout: clout!,
    instances: hasErrors(problems) ? before : instances,
    before,
    problems,
    scale: placing.scale,
  };
}

function isStuck(
  { hosts }: RehearsedService,
  changes: HostChanges,
  { instances }: PlayedService,
): boolean {
  const left = new Set(
    hostsAfter(hosts, changes).filter((each) => isDownOrLeft(each) || each.isDraining)
      .map(({ id }) => id),
  );
  return instances.some(({ host, want }) => want !== "absent" && left.has(host));
}

/**
 * Drops the tombstones on live hosts, which frees capacity for other services. Returns whether any tombstone was
 * dropped.
 */
function forgetRemoved(
  services: readonly RehearsedService[],
  changes: HostChanges,
  world: World,
  found: Map<RehearsedService, PlayedService>,
): boolean {
  let hasMoved = false;
  for (const service of services) {
    const away = new Set(
      hostsAfter(service.hosts, changes).filter(isDownOrLeft).map(({ id }) => id),
    );
    const played = found.get(service)!;
    const instances = played.instances.filter(({ host, want }) =>
      want !== "absent" || away.has(host)
    );
    if (instances.length === played.instances.length) continue;
    hasMoved = true;
    found.set(service, { ...played, instances });
    world.put({ ...played, instances });
  }
  return hasMoved;
}
