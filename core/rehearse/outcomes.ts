import type { Problem, ServiceRef } from "../base/mod.ts";
import {
  compareInstanceIds,
  type HostInventory,
  type Instance,
  isAbout,
  isDownOrLeft,
  isPlacementFailure,
  isProgram,
  minimumReplicas,
  nodesOnEachHost,
  outermost,
} from "../plan/mod.ts";
import { type HostChanges, hostsAfter } from "./hosts_after.ts";
import type { Played, PlayedService } from "./play.ts";

/** The predicted result for one instance, across all simulated orders. */
export interface Outcome {
  readonly ref: ServiceRef;
  readonly instance: Instance;
  /** The current host. Absent for a new instance. */
  readonly from?: string;
  /** The possible new hosts, most likely first. Empty if the instance cannot be placed. */
  readonly to: readonly string[];
  /**
   * Set if the instance cannot be placed in some order: the instance `waits` on its host, or is `spare` because the
   * service can run without it.
   */
  readonly left?: "waits" | "spare";
  /** The reason why the instance cannot be placed. */
  readonly problem?: Problem;
}

/** Returns the outcomes of the programs that the host changes affect, sorted by service and instance. */
export function outcomesOf(
  plays: readonly Played[],
  hosts: readonly HostInventory[],
  changes: HostChanges,
): readonly Outcome[] {
  const left = new Set(
    hostsAfter(hosts, changes).filter((each) => isDownOrLeft(each) || each.isDraining)
      .map(({ id }) => id),
  );
  const changed = new Set([...changes.lose ?? [], ...changes.drain ?? []]);
  const [first] = plays;
  return first.services.flatMap((_, at) => {
    const services = plays.map(({ services }) => services[at]);
    const ends = services.map((each) => resultsOf(each, left));
    const ids = new Set(ends.flatMap((each) => [...each.keys()]));
    return [...ids].sort(compareInstanceIds).flatMap((id) => {
      const each = ends.flatMap((all) => all.get(id) ?? []);
      const isConcerned = each.some(({ from, to }) =>
        from === undefined || changed.has(from) || (to !== undefined && to !== from)
      );
      return isConcerned ? [joined(services[0].ref, each)] : [];
    });
  });
}

/** The result for one instance in one simulated order. */
interface InstanceResult {
  readonly instance: Instance;
  readonly from?: string;
  readonly to?: string;
  readonly left?: Outcome["left"];
  readonly problem?: Problem;
}

function joined(ref: ServiceRef, ends: readonly InstanceResult[]): Outcome {
  const counts = Map.groupBy(ends.flatMap(({ to }) => to ?? []), (host) => host);
  const to = [...counts].sort(([, a], [, b]) => b.length - a.length).map(([host]) => host);
  const { instance, from } = ends[0];
  const stuck = ends.find(({ left }) => left === "waits") ?? ends.find(({ left }) => left);
  return {
    ref,
    instance,
    ...(from !== undefined && { from }),
    to,
    ...(stuck && { left: stuck.left }),
    ...(stuck?.problem && { problem: stuck.problem }),
  };
}

/** Returns the result for each program that is desired before or after the changes. */
function resultsOf(
  played: PlayedService,
  left: ReadonlySet<string>,
): ReadonlyMap<string, InstanceResult> {
  const { clout, problems } = played;
  const wanted = (instances: readonly Instance[]) =>
    new Map(
      instances.filter(({ want, vertex }) =>
        want !== "absent" && isProgram(clout.vertexes.get(vertex))
      ).map((each) => [each.id, each]),
    );
  const [before, after] = [wanted(played.before), wanted(played.instances)];
  const isSpare = sparesOf(played, [...after.values()].filter(({ host }) => !left.has(host)));
  const ends = new Map<string, InstanceResult>();
  for (const [id, instance] of new Map([...before, ...after])) {
    const there = before.get(id);
    const to = after.get(id)?.host;
    const isPlaced = to !== undefined && !left.has(to);
    const problem = problems.find((each) => isPlacementFailure(each) && isAbout(each, id)) ??
      problems.find((each) => isPlacementFailure(each) && each.where?.host === to) ??
      // Any error stops the whole plan, so that no instance moves.
      problems.find(({ severity }) => severity === "error");
    ends.set(id, {
      instance: there ?? instance,
      ...(there && { from: there.host }),
      ...(isPlaced ? { to } : { left: isSpare(instance) ? "spare" : "waits", problem }),
    });
  }
  return ends;
}

/**
 * Returns a predicate for whether an unplaced instance is dispensable: enough other replicas are placed, or its node is
 * `each_host`.
 */
function sparesOf(
  { clout, scale }: PlayedService,
  placed: readonly Instance[],
): (instance: Instance) => boolean {
  const fewest = minimumReplicas(clout, scale);
  const onEachHost = nodesOnEachHost(clout);
  const nodeOf = ({ vertex }: Instance) => outermost(clout, clout.vertexes.get(vertex)!).name;
  const counts = Map.groupBy(placed, nodeOf);
  return (instance) => {
    const node = nodeOf(instance);
    const least = fewest.get(node);
    return onEachHost.includes(node) ||
      least !== undefined && (counts.get(node)?.length ?? 0) >= least;
  };
}
