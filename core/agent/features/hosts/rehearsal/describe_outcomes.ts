import { formatDurationMs, formatServiceRef, mapConcurrently } from "../../../../base/mod.ts";
import type { Clout } from "../../../../clout/mod.ts";
import {
  copiesOf,
  type HostInventory,
  type Instance,
  isDownOrLeft,
  outermost,
} from "../../../../plan/mod.ts";
import {
  type DowntimeEstimate,
  estimateDowntime,
  type HostChanges,
  hostsAfter,
  type Outcome,
} from "../../../../rehearse/mod.ts";
import type { StateEvent } from "../../../../store/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import { failureDetectionMs } from "../../../runtime/members/failure_detection.ts";
import { phaseOf, type ServiceState } from "../../../services/state/service_state.ts";
import { hostNameLookup } from "./hosts.ts";
import type { RehearsedInstance } from "./views.ts";
import type { PreparedService } from "./service_preparer.ts";
import { dataDirectories } from "../../../services/state/why_not_ready.ts";

/** Event types that precede the start of an instance: events of the instance, and events of its whole service. */
const instanceStartEvents = ["starting", "restarted", "moved", "changed"];
const serviceStartEvents = ["deployed", "changed", "failed-over", "rolled-back"];
interface RehearsalScope {
  readonly hosts: readonly HostInventory[];
  readonly changes: HostChanges;
  readonly services: readonly PreparedService[];
  /** The hosts that reboot after their drain. */
  readonly rebooted?: readonly string[];
}

/** Limits for reading the event history, from which start times are estimated. */
const servicesReadMax = 100;
const readConcurrency = 4;
const eventsMax = 500;

/** Describes each instance's destination, its expected downtime, and the reason. */
export async function describeOutcomes(
  context: EngineContext,
  outcomes: readonly Outcome[],
  scope: RehearsalScope,
): Promise<readonly RehearsedInstance[]> {
  const describer = new OutcomeDescriber(scope);
  const starting = outcomes.filter((each) => describer.hasToStart(each));
  const services = new Map(starting.map(({ ref }) => [formatServiceRef(ref), ref]));
  const read = await mapConcurrently(
    [...services].slice(0, servicesReadMax),
    readConcurrency,
    async ([name, ref]) =>
      [name, await context.store.events.read({ ref, limit: eventsMax })] as const,
  );
  const events = new Map(read);
  return outcomes.map((each) => {
    const relevant = events.get(formatServiceRef(each.ref)) ?? [];
    return describer.describe(each, lastStartMs(relevant, each.instance.id));
  });
}

class OutcomeDescriber {
  readonly #services: ReadonlyMap<string, PreparedService>;
  /** Hosts that are down or being drained. */
  readonly #unavailable: ReadonlySet<string>;
  readonly #down: ReadonlySet<string>;
  readonly #nameOf: (host: string) => string;

  constructor(private readonly scope: RehearsalScope) {
    const { hosts, changes, services } = scope;

    this.#services = new Map(
      services.map((each) => [formatServiceRef(each.rehearsed.placing.ref), each]),
    );
    const after = hostsAfter(hosts, changes);
    this.#unavailable = new Set(
      after.filter((each) => isDownOrLeft(each) || each.isDraining).map(({ id }) => id),
    );
    this.#down = new Set(after.filter(isDownOrLeft).map(({ id }) => id));
    this.#nameOf = hostNameLookup(hosts, changes);
  }

  hasToStart(outcome: Outcome): boolean {
    const { reason } = this.#downtime(outcome);
    return reason === "lost" || reason === "exclusive" || reason === "data";
  }

  describe(outcome: Outcome, startMs: number | undefined): RehearsedInstance {
    const { ref, instance, from, to, problem } = outcome;
    const left = outcome.left && this.#hasQuorum(outcome) && this.#down.has(from!)
      ? "spare"
      : outcome.left;
    const downtime = this.#downtime(outcome, startMs);
    return {
      ref,
      instance: instance.id,
      ...(from !== undefined && { from: this.#nameOf(from) }),
      to: to.map(this.#nameOf),
      fate: left ?? "moves",
      ...(downtime.awayMs !== undefined && { awayMs: downtime.awayMs }),
      why: problem?.code === "PLAN_DATA_STAYS" && this.scope.rebooted
        ? "its data is on this host"
        : explainOutcome(outcome, downtime) +
          (left === outcome.left ? "" : ". If it is the primary, clients wait for the failover"),
      ...(problem?.code === "PLAN_DATA_STAYS" && { isHeldByData: true }),
    };
  }

  #downtime(outcome: Outcome, startMs?: number): DowntimeEstimate {
    const { hosts } = this.scope;
    const { state, rehearsed: { placing } } = this.#services.get(formatServiceRef(outcome.ref))!;
    const { clout } = placing;
    return estimateDowntime({
      outcome,
      clout: clout!,
      isLost: outcome.from !== undefined && this.#down.has(outcome.from),
      isRebooted: this.scope.rebooted?.includes(outcome.from ?? ""),
      movesData: placing.unbound?.has(outcome.instance.id) === true &&
        (placing.held ?? []).some(({ users }) => users.includes(outcome.instance.id)),
      others: this.#hasQuorum(outcome) === false
        ? 0
        : this.#countOtherReplicas(outcome, clout!, state),
      startMs,
      knownMs: failureDetectionMs(hosts.length),
    });
  }

  /** Whether enough copies of an instance's data remain, or `undefined` unless all of its data is replicated. */
  #hasQuorum({ ref, instance }: Outcome): boolean | undefined {
    const { state, rehearsed: { placing: { before } } } = this.#services.get(
      formatServiceRef(ref),
    )!;
    const isDown = (host: string): boolean =>
      this.#down.has(host) || (this.scope.rebooted?.includes(host) ?? false);
    const copies = dataDirectories(state, instance).map((id) =>
      before && copiesOf(before, id, isDown)
    );
    if (copies.length === 0 || copies.includes(undefined)) return undefined;
    return copies.every((each) => each!.remaining >= each!.quorum);
  }

  /** Counts the other ready replicas of the instance's node that stay on their hosts. */
  #countOtherReplicas({ instance }: Outcome, clout: Clout, state: ServiceState): number {
    const nodeOf = ({ vertex: id }: Instance) => {
      const vertex = clout.vertexes.get(id);
      return vertex && outermost(clout, vertex).name;
    };
    return state.instances.filter((each) =>
      each.id !== instance.id && each.want === "running" && !this.#unavailable.has(each.host) &&
      nodeOf(each) === nodeOf(instance) && phaseOf(state, each) === "ready"
    ).length;
  }
}

function explainOutcome({ to, left, problem }: Outcome, downtime: DowntimeEstimate): string {
  const placementFailure = problem?.why ?? "it cannot be placed on another host";
  if (left === "spare") {
    return problem
      ? `the service can run with one replica fewer: ${placementFailure}`
      : "its node has one instance on each host";
  }
  if (left === "waits") {
    if (to.length > 0) return `it might not fit on any host: ${placementFailure}`;
    return downtime.reason === "runs-on"
      ? `it keeps running there: ${placementFailure}`
      : placementFailure;
  }
  const start = downtime.startMs === undefined
    ? "plus an unknown start time"
    : `${formatDurationMs(downtime.startMs)} to start, as last time`;
  switch (downtime.reason) {
    case "others":
      return downtime.others === 1
        ? "1 other replica serves"
        : `${downtime.others} other replicas serve`;
    case "runs-on":
      return "it serves until its replacement is ready";
    case "stopped":
      return "it is stopped";
    case "job":
      return "it is a job: future runs use the new host, and an interrupted run is repeated";
    case "new":
      return "it is new";
    case "data":
      return `its data moves with it: it stops while the last changes are copied, ${start}`;
    case "exclusive":
      return downtime.waitMs === undefined
        ? `two replicas must not run at once: it stops first; ${start}`
        : `two replicas must not run at once: ${
          formatDurationMs(downtime.waitMs)
        } until it has stopped, ${start}`;
    default:
      return `${
        formatDurationMs(downtime.waitMs ?? 0)
      } until the host failure is detected, ${start}`;
  }
}

/** Returns the duration of an instance's last start, or `undefined` if the events do not show it. */
function lastStartMs(events: readonly StateEvent[], instance: string): number | undefined {
  const relevant = events.filter(({ item, type }) =>
    item === instance || item === undefined && serviceStartEvents.includes(type)
  );
  for (let at = relevant.length - 1; at > 0; at--) {
    if (relevant[at].item !== instance || relevant[at].type !== "ready") continue;
    const begin = relevant[at - 1];
    if (begin.item === undefined || instanceStartEvents.includes(begin.type)) {
      return Math.max(0, Date.parse(relevant[at].at) - Date.parse(begin.at));
    }
  }
  return undefined;
}
