import { hasErrors } from "../base/mod.ts";
import {
  type HostInventory,
  type Instance,
  isDownOrLeft,
  planService,
  requestsOf,
  type Resources,
} from "../plan/mod.ts";
import { type HostChanges, hostsAfter } from "./hosts_after.ts";
import type { Played, PlayedService, RehearsedService } from "./play.ts";

/** The extra resources that one host would need so that all instances of a service can be placed. */
export interface Shortage extends Required<Resources> {
  readonly host: string;
}

/** The maximum number of hosts to try, starting with the smallest shortage. */
const triedMax = 8;

/**
 * Returns the host that needs the fewest extra resources to take the unplaced instances, or `undefined` if CPU and
 * memory are not the obstacle. Each candidate is verified by replanning with the extra resources.
 */
export function shortageOf(
  { placing, hosts, countsRequests }: RehearsedService,
  { ref, clout, instances }: PlayedService,
  { world }: Played,
  changes: HostChanges,
): Shortage | undefined {
  const there = world.hostsFor(ref, hostsAfter(hosts, changes), countsRequests);
  const left = new Set(
    there.filter((each) => isDownOrLeft(each) || each.isDraining).map(({ id }) => id),
  );
  const isLeft = ({ host, want }: Instance) => want !== "absent" && left.has(host);
  const wanted = sum(instances.filter(isLeft), clout);
  const used = world.used();
  const ways = there.filter(({ id }) => !left.has(id)).map((host) => ({
    host,
    lacks: lacksOf(host, used.get(host.id) ?? { cpus: 0, memoryBytes: 0 }, wanted),
  })).filter(({ lacks }) => lacks.cpus > 0 || lacks.memoryBytes > 0)
    .sort((a, b) => partOf(a) - partOf(b)).slice(0, triedMax);
  const found = ways.find(({ host, lacks }) => {
    const plan = planService({
      ...placing,
      before: { clout, instances },
      comparable: clout,
      removed: [],
      isAsBefore: true,
      hosts: there.map((each) => each === host ? withMore(each, lacks) : each),
    });
    return !hasErrors(plan.problems) && !plan.instances.some(isLeft);
  });
  return found && { host: found.host.id, ...found.lacks };
}

function sum(instances: readonly Instance[], clout: PlayedService["clout"]): Required<Resources> {
  const all = instances.map(({ vertex }) => requestsOf(clout.vertexes.get(vertex)!));
  return {
    cpus: all.reduce((total, { cpus }) => total + cpus, 0),
    memoryBytes: all.reduce((total, { memoryBytes }) => total + memoryBytes, 0),
  };
}

function lacksOf(
  { capacity = {} }: HostInventory,
  used: Required<Resources>,
  wanted: Required<Resources>,
): Required<Resources> {
  const lack = (of: keyof Resources) =>
    Math.max(0, used[of] + wanted[of] - (capacity[of] ?? Infinity));
  return { cpus: lack("cpus"), memoryBytes: lack("memoryBytes") };
}

function partOf(
  { host: { capacity = {} }, lacks }: { host: HostInventory; lacks: Required<Resources> },
): number {
  return lacks.cpus / (capacity.cpus ?? 1) + lacks.memoryBytes / (capacity.memoryBytes ?? 1);
}

function withMore(host: HostInventory, { cpus, memoryBytes }: Required<Resources>): HostInventory {
  const { capacity = {} } = host;
  return {
    ...host,
    capacity: {
      ...(capacity.cpus !== undefined && { cpus: capacity.cpus + cpus }),
      ...(capacity.memoryBytes !== undefined &&
        { memoryBytes: capacity.memoryBytes + memoryBytes }),
    },
  };
}
