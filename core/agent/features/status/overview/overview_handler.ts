/** The cluster overview: all hosts, services and root causes. The dashboard, metrics and alerts read it. */
import { formatServiceRef, mapConcurrently, type Problem, sameJson } from "../../../../base/mod.ts";
import { type FailureSpec, skipDamaged } from "../../../../store/mod.ts";
import {
  readServiceStatuses,
  type ServiceWithStatus,
  type StatusContext,
} from "../../../engine/status/service_status.ts";
import { type AgentContext, formatRfc3339 } from "../../../runtime/context/agent_context.ts";
import { writtenAt } from "../../../runtime/members/heartbeat_words.ts";
import type { HostFacts } from "../../../services/overview/cause.ts";
import { type FailureCause, failuresAsCauses } from "../../../services/overview/failures.ts";
import { findCauses, type Symptoms } from "../../../services/overview/find_causes.ts";
import { isolationFailures } from "../../../services/overview/isolated_hosts.ts";
import type { CauseView, ClusterOverview, OverviewHost } from "../../../services/overview/views.ts";
import type { ServiceSummary } from "../../../services/state/summary_cache.ts";
import { buildOverview } from "./build_overview.ts";
import { type FindPlacementFailures, PlacementFailureCache } from "./placement_failures.ts";
import { viewServiceCauses } from "./service_causes.ts";

type OverviewContext = AgentContext & StatusContext;

export interface OverviewOptions {
  /** Runs work that needs shared storage, and rejects if storage is unreachable. */
  readonly guard: <T>(work: () => Promise<T>) => Promise<T>;
  /** Returns the problem if shared storage is unreachable. */
  readonly isolated: () => Problem | undefined;
  /** Returns the problem if writes to shared storage fail. */
  readonly unwritten: () => Problem | undefined;
  readonly refusals: FindPlacementFailures;
  /** Returns this host's lack of disk space and memory. */
  readonly pressure?: () => Readonly<Record<string, FailureSpec>>;
}

/** The part of the overview that is cached until a host or service changes. */
type CachedOverview = Pick<
  ClusterOverview,
  "ready" | "wanted" | "hosts" | "services" | "sites" | "causes"
>;

interface OverviewInputs {
  readonly hosts: readonly OverviewHost[];
  readonly services: readonly ServiceWithStatus[];
  readonly unwritten: Problem | undefined;
}

/** The overview of the whole cluster, with the data from which the overview of some namespaces is built. */
interface Snapshot {
  readonly facts: OverviewInputs;
  readonly symptoms: Symptoms;
  readonly failures: readonly FailureCause[];
  readonly overview: CachedOverview;
  readonly withFailures: CachedOverview;
}

/** The maximum number of concurrent reads from shared storage. */
const readsMax = 32;

/**
 * Builds the cluster overview from the agent's service summaries. Returns the cached overview if nothing has changed,
 * or if shared storage is unreachable.
 */
export class OverviewHandler {
  readonly #placementFailures: PlacementFailureCache;
  #last: Snapshot | undefined;
  #pending: Promise<Snapshot> | undefined;

  constructor(private readonly context: OverviewContext, private readonly parts: OverviewOptions) {
    this.#placementFailures = new PlacementFailureCache(parts.refusals, context.clock);
  }

  /** With `namespaces`, the overview has only the services of these namespaces, and their causes. */
  async board(namespaces?: readonly string[]): Promise<Omit<ClusterOverview, "role">> {
    const { clock, cluster, host, options } = this.context;
    const snapshot = await this.#current().catch((error) => {
      if (this.#last && this.parts.isolated()) return this.#last;
      throw error;
    });
    const isolated = this.parts.isolated();
    return {
      cluster: { id: cluster.id, name: cluster.name, mode: cluster.mode },
      agent: { host, version: options.version },
      at: formatRfc3339(clock.nowMs()),
      ...(isolated && { isolated }),
      ...overviewOf(snapshot, namespaces),
    };
  }

  async causes(namespaces?: readonly string[]): Promise<readonly CauseView[]> {
    return overviewOf(await this.#current(), namespaces).causes;
  }

  /** Concurrent callers share one computation. */
  #current(): Promise<Snapshot> {
    this.#pending ??= this.parts.guard(() => this.#build())
      .finally(() => this.#pending = undefined);
    return this.#pending;
  }

  async #build(): Promise<Snapshot> {
    const [hosts, all] = await Promise.all([this.#hosts(), this.context.summaries.all()]);
    const services = await readServiceStatuses(this.context, all);
    const facts = { hosts, services, unwritten: this.parts.unwritten() };
    const same = this.#last && isSame(this.#last.facts, facts) ? this.#last : undefined;
    const symptoms = same?.symptoms ?? await this.#symptomsOf(facts);
    const overview = same ? { ...same.overview, hosts } : {
      ...buildOverview(services, hosts),
      causes: withServiceCauses(findCauses(symptoms), services, hosts),
    };
    const live = hosts.filter(({ liveness }) => liveness === undefined || liveness === "suspect");
    const names = new Map(live.map(({ name, id = name }) => [id, name]));
    // `unwritten` covers this host.
    const isolated = Object.entries(await isolationFailures(this.context, []))
      .filter(([, { host }]) => host !== this.context.host);
    const unrecorded = { ...Object.fromEntries(isolated), ...this.parts.pressure?.() };
    const failures = await failuresAsCauses(this.context.store, names, unrecorded);
    const withFailures = failures.length > 0
      ? {
        ...overview,
        causes: withFailureCauses(overview.causes, failures.map(({ cause }) => cause)),
      }
      : overview;
    return this.#last = { facts, symptoms, failures, overview, withFailures };
  }

  async #symptomsOf({ hosts, services, unwritten }: OverviewInputs): Promise<Symptoms> {
    const refusals = await this.#placementFailures.of(services, hosts);
    const facts = hosts.map(async (host): Promise<HostFacts> => {
      const { name, id = name, liveness = "alive" as const, lost: isLost } = host;
      const since = liveness === "dead"
        ? writtenAt(await this.context.store.heartbeat(id))
        : undefined;
      return { id, name, liveness, isLost, since };
    });
    return {
      services: services.map(({ view: { ref }, standing, status: { causes } }) => ({
        ref,
        causes,
        ...standing,
      })),
      hosts: await Promise.all(facts),
      refusals,
      backedUp: await this.#backedUp(services),
      unwritten: unwritten && { host: this.context.options.hostName, problem: unwritten },
    };
  }

  /** Returns the directories that have a backup, for the services whose data is on a host that is down. */
  async #backedUp(services: readonly ServiceSummary[]): Promise<ReadonlySet<string>> {
    const stranded = services.filter(({ standing }) =>
      standing.troubles.some((each) => each.hasData)
    );
    const found = await mapConcurrently(stranded, readsMax, async ({ view: { ref } }) => {
      const backups = await this.context.store.maintenance.backups(ref).newest().catch(
        skipDamaged,
      );
      return Object.entries(backups?.spec.series ?? {}).filter(([, { last }]) => last)
        .map(([key]) => `${formatServiceRef(ref)} ${key.slice(key.lastIndexOf("/") + 1)}`);
    });
    return new Set(found.flat());
  }

  async #hosts(): Promise<OverviewHost[]> {
    const { loads, membership, store } = this.context;
    const ids = await store.hosts();
    const loadByHost = await loads.of(ids);
    const found = await mapConcurrently(ids, readsMax, async (id) => {
      const [spec, wanted] = await Promise.all([store.host(id).read(), store.wanted(id).listed()]);
      if (spec === undefined) return undefined;
      const liveness = membership.liveness(id);
      const { labels = {}, cordoned, drained, lost } = wanted?.spec ?? {};
      const load = loadByHost.get(id);
      return {
        name: spec.name,
        ...(spec.name !== id && { id }),
        address: spec.address,
        ...(liveness !== "alive" && { liveness }),
        ...(membership.isRestarting(id) && { restarting: true }),
        ...(cordoned && { cordoned }),
        ...(drained && { drained }),
        ...(lost && { lost }),
        ...(Object.keys(labels).length > 0 && { labels }),
        ...(load && { load: { cpu: load.cpu, memory: load.memory, disk: load.disk } }),
      } satisfies OverviewHost;
    });
    return found.filter((each) => each !== undefined);
  }
}

/** Filters the symptoms before they are grouped, because one cause can join the services of several namespaces. */
function overviewOf(
  { facts, symptoms, failures, withFailures }: Snapshot,
  namespaces: readonly string[] | undefined,
): CachedOverview {
  if (namespaces === undefined) return withFailures;
  const isVisible = ({ namespace }: { readonly namespace?: string }): boolean =>
    namespace !== undefined && namespaces.includes(namespace);
  const causes = findCauses({
    ...symptoms,
    services: symptoms.services.filter(({ ref }) => isVisible(ref)),
    refusals: symptoms.refusals?.filter(({ ref }) => isVisible(ref)),
  });
  const services = facts.services.filter(({ view }) => isVisible(view.ref));
  return {
    ...buildOverview(services, facts.hosts),
    causes: withFailureCauses(
      withServiceCauses(causes, services, facts.hosts),
      failures.flatMap((each) => isVisible(each) ? each.cause : each.forAll ?? []),
    ),
  };
}

/** This host's failure to write to shared storage is in both lists, and is shown once. */
function withServiceCauses(
  traced: readonly CauseView[],
  services: readonly ServiceWithStatus[],
  hosts: readonly OverviewHost[],
): CauseView[] {
  const own = traced.find(({ kind }) => kind === "cluster")?.title;
  return [...traced, ...viewServiceCauses(services, hosts).filter(({ title }) => title !== own)];
}

/** A lack of disk space or memory comes first, because it often explains the other causes. */
function withFailureCauses(
  causes: readonly CauseView[],
  recorded: readonly CauseView[],
): CauseView[] {
  // The status of a service includes the failures of its sites and paths.
  const ids = new Set(causes.map(({ id }) => id));
  const failures = recorded.filter(({ id }) => !ids.has(id));
  const isFirst = ({ kind }: CauseView): boolean => ["disk", "memory", "tasks"].includes(kind);
  const all = [...causes, ...failures];
  return [...all.filter(isFirst), ...all.filter((each) => !isFirst(each))];
}

/**
 * Whether only host load has changed. Views are compared by identity, because an unchanged service keeps its
 * summary.
 */
function isSame(before: OverviewInputs, now: OverviewInputs): boolean {
  return before.services.length === now.services.length &&
    before.services.every(({ status, view }, at) =>
      view === now.services[at].view && sameJson(status, now.services[at].status)
    ) &&
    before.unwritten?.what === now.unwritten?.what &&
    sameJson(before.hosts.map(withoutLoad), now.hosts.map(withoutLoad));
}

function withoutLoad({ load: _, ...host }: OverviewHost) {
  return { ...host };
}
