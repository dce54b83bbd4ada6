import {
  formatServiceRef,
  messageOf,
  type Problem,
  ProblemError,
  type ServiceRef,
} from "../../../../base/mod.ts";
import { instanceId } from "../../../../plan/mod.ts";
import type { Clock } from "../../../../ports/mod.ts";
import type { PlacementFailure } from "../../../services/overview/find_causes.ts";
import type { OverviewHost } from "../../../services/overview/views.ts";
import type { ServiceSummary } from "../../../services/state/summary_cache.ts";

/** Plans a service again to find out why its instances cannot be placed on another host. */
export type FindPlacementFailures = (ref: ServiceRef) => Promise<readonly Problem[]>;

/** The maximum number of services that are planned again. Further services usually fail for the same reason. */
const servicesMax = 8;

/** Cached results expire, because other services change the hosts' free capacity. */
const cacheTtlMs = 30_000;

interface CacheEntry {
  readonly key: string;
  readonly problems: readonly Problem[];
  readonly computedMs: number;
}

/** Caches placement failures of instances that must leave a host that is down or drained. */
export class PlacementFailureCache {
  #cache: ReadonlyMap<string, CacheEntry> = new Map();

  constructor(
    private readonly find: FindPlacementFailures,
    private readonly clock: Pick<Clock, "monotonicMs">,
  ) {}

  async of(
    services: readonly ServiceSummary[],
    hosts: readonly OverviewHost[],
  ): Promise<readonly PlacementFailure[]> {
    const drainedHosts = new Set(
      hosts.filter(({ drained, lost }) => drained && !lost).map(({ name, id = name }) => id),
    );
    const stuck = services.filter((each) => isStuck(each, drainedHosts)).slice(0, servicesMax);
    const hostsKey = JSON.stringify(hosts.map(({ load: _, ...each }) => each));
    const known = new Map<string, CacheEntry>();
    const nowMs = this.clock.monotonicMs();
    const found: PlacementFailure[] = [];
    for (const { view: { ref, generation }, standing: { copies } } of stuck) {
      const programs = Object.values(copies).flatMap(Object.keys).map((node) =>
        instanceId(node, 0)
      );
      const name = formatServiceRef(ref);
      const key = `${generation} ${hostsKey}`;
      const before = this.#cache.get(name);
      const isCached = before?.key === key && nowMs - before.computedMs < cacheTtlMs;
      const now = isCached
        ? before
        : { key, problems: await this.#problemsOf(ref, programs), computedMs: nowMs };
      known.set(name, now);
      found.push(...now.problems.flatMap((each) => toPlacementFailure(ref, each) ?? []));
    }
    this.#cache = known;
    return found;
  }

  /** If a service cannot be planned, that error is the reason why its instances stay. */
  async #problemsOf(ref: ServiceRef, subjects: readonly string[]): Promise<readonly Problem[]> {
    try {
      return await this.find(ref);
    } catch (error) {
      if (!(error instanceof ProblemError)) throw error;
      const { what, why } = error.problem;
      return [{ ...error.problem, where: { subjects }, why: why ? `${what}: ${why}` : what }];
    }
  }
}

function isStuck(
  { standing: { copies, troubles } }: ServiceSummary,
  drainedHosts: ReadonlySet<string>,
) {
  return troubles.some((each) => each.isStranded && !each.hasData && !each.isOnEach) ||
    drainedHosts.size > 0 &&
      Object.entries(copies).some(([state, nodes]) =>
        state !== "moved" && Object.values(nodes).flat().some((host) => drainedHosts.has(host))
      );
}

/** Ignores `PLAN_DATA_STAYS`, because the user who drained the host chose to leave the data there. */
function toPlacementFailure(
  ref: ServiceRef,
  { code, what, why, where, ...advice }: Problem,
): PlacementFailure | undefined {
  const { host, subject, subjects = subject === undefined ? [] : [subject] } = where ?? {};
  if (code === "PLAN_DATA_STAYS") return undefined;
  return { ref, host, instances: subjects, why: why ?? what, fix: messageOf(advice, "fix") };
}
