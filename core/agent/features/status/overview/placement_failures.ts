import { formatServiceRef, type Problem, type ServiceRef } from "../../../../base/mod.ts";
import type { Clock } from "../../../../ports/mod.ts";
import type { PlacementFailure } from "../../../services/overview/find_causes.ts";
import type { OverviewHost } from "../../../services/overview/views.ts";
import type { ServiceSummary } from "../../../services/state/summary_cache.ts";

/** Plans a service again to find out why its instances cannot be placed on another host. */
export type RefusalsOf = (ref: ServiceRef) => Promise<readonly Problem[]>;

/** The maximum number of services that are planned again. Further services usually fail for the same reason. */
const servicesMax = 8;

/** Cached results expire, because other services change the hosts' free capacity. */
const keptMs = 30_000;

interface Known {
  readonly key: string;
  readonly problems: readonly Problem[];
  readonly askedMs: number;
}

/** Caches placement failures of instances that must leave a host that is down or drained. */
export class PlacementFailureCache {
  #known: ReadonlyMap<string, Known> = new Map();

  constructor(
    private readonly ask: RefusalsOf,
    private readonly clock: Pick<Clock, "monotonicMs">,
  ) {}

  async of(
    services: readonly ServiceSummary[],
    hosts: readonly OverviewHost[],
  ): Promise<readonly PlacementFailure[]> {
    const left = new Set(
      hosts.filter(({ drained, lost }) => drained && !lost).map(({ name, id = name }) => id),
    );
    const open = services.filter((each) => isStuck(each, left)).slice(0, servicesMax);
    const room = JSON.stringify(hosts.map(({ load: _, ...each }) => each));
    const known = new Map<string, Known>();
    const nowMs = this.clock.monotonicMs();
    const found: PlacementFailure[] = [];
    for (const { view: { ref, generation } } of open) {
      const name = formatServiceRef(ref);
      const key = `${generation} ${room}`;
      const before = this.#known.get(name);
      const isKnown = before?.key === key && nowMs - before.askedMs < keptMs;
      const now = isKnown ? before : { key, problems: await this.ask(ref), askedMs: nowMs };
      known.set(name, now);
      found.push(...now.problems.flatMap((each) => refusalOf(ref, each) ?? []));
    }
    this.#known = known;
    return found;
  }
}

function isStuck({ standing: { copies, troubles } }: ServiceSummary, left: ReadonlySet<string>) {
  return troubles.some((each) => each.isStranded && !each.hasData && !each.isOnEach) ||
    left.size > 0 &&
      Object.entries(copies).some(([state, nodes]) =>
        state !== "moved" && Object.values(nodes).flat().some((host) => left.has(host))
      );
}

/** Ignores `PLAN_DATA_STAYS`, because the user who drained the host chose to leave the data there. */
function refusalOf(
  ref: ServiceRef,
  { code, what, why, fix, where }: Problem,
): PlacementFailure | undefined {
  const { host, subject, subjects = subject === undefined ? [] : [subject] } = where ?? {};
  if (code === "PLAN_DATA_STAYS") return undefined;
  return { ref, host, instances: subjects, why: why ?? what, fix };
}
