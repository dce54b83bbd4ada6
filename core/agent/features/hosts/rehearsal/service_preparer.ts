import {
  formatServiceRef,
  hasErrors,
  type Problem,
  ProblemError,
  Redactor,
} from "../../../../base/mod.ts";
import { secretInputValues } from "../../../../clout/mod.ts";
import {
  type Instance,
  nodesOnEachHost,
  partsOfInstanceId,
  type ServiceHostUsage,
  usageByHost,
} from "../../../../plan/mod.ts";
import { type RehearsedService, withMemory } from "../../../../rehearse/mod.ts";
import { Drafter, type PreparedDraft } from "../../../engine/deploy/draft.ts";
import { hostPlans } from "../../../engine/deploy/host_plans.ts";
import { withUnmetRequirements } from "../../../engine/deploy/host_requirements.ts";
import { takeInventory } from "../../../engine/deploy/inventory.ts";
import { preparePlacement } from "../../../engine/deploy/placement.ts";
import type { DeployRequest } from "../../../engine/deploy/requests.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import type { ServiceSummary } from "../../../services/state/summary_cache.ts";
import {
  isRemoved,
  readServiceState,
  readServiceStates,
  type ServiceState,
} from "../../../services/state/service_state.ts";
import { movedWith } from "../../data/directories/moved_data.ts";
import type { MeasuredMemory } from "./memory_used.ts";

interface PreparerOptions {
  /** Measured memory use, which applies if a template declares none. */
  readonly memory?: MeasuredMemory;
  /** The drained hosts whose data moves with its users. */
  readonly movesDataFrom?: readonly string[];
  /** Throws if the rehearsal has timed out. */
  readonly checkTime: () => void;
}

export interface PreparedService {
  readonly prepared: PreparedDraft;
  readonly state: ServiceState;
  readonly rehearsed: RehearsedService;
}

/** Prepares services for a rehearsal as for their next plan. An unreadable service is reported and skipped. */
export class ServicePreparer {
  readonly problems: Problem[] = [];
  readonly #drafter: Drafter;

  constructor(private readonly context: EngineContext, private readonly options: PreparerOptions) {
    this.#drafter = new Drafter(context);
    this.problems.push(...options.memory?.problems ?? []);
  }

  /** Returns the resource use on each host, by service name. */
  async shares(
    summaries: readonly ServiceSummary[],
  ): Promise<ReadonlyMap<string, readonly ServiceHostUsage[]>> {
    const { membership, store } = this.context;
    const memory = this.options.memory;
    const shares = new Map(
      summaries.map(({ view, hosts }) => [formatServiceRef(view.ref), hosts] as const),
    );
    if (memory === undefined) return shares;
    const refs = summaries.map(({ view }) => view.ref);
    for (const state of await readServiceStates(store, refs, membership)) {
      if (!state.graph) continue;
      const clout = withMemory(state.graph.spec.clout, memory.of(state));
      const hosts = usageByHost(clout, state.instances, (each) => isRemoved(state, each));
      shares.set(formatServiceRef(state.ref), hosts);
    }
    return shares;
  }

  /** Requests plans from `hosts`, and adds the missing prerequisites to `problems`. */
  async requestPlans(
    { prepared }: PreparedService,
    instances: readonly Instance[],
    hosts: readonly string[],
  ): Promise<void> {
    if (prepared.graph === undefined) return;
    const { parts, graph } = prepared;
    const plans = await hostPlans(this.context, { parts, graph, instances }, hosts);
    const redactor = new Redactor(secretInputValues([prepared.graph.clout]));
    this.problems.push(...redactor.view(plans.flatMap(({ problems }) => problems)));
  }

  /** Prepares a service that the rehearsal deploys first. Returns `undefined` if its template has errors. */
  async deployed(request: DeployRequest): Promise<PreparedService | undefined> {
    const prepared = await this.#drafter.prepare(request);
    this.problems.push(...prepared.problems);
    if (hasErrors(prepared.problems)) return undefined;
    return await this.#prepare(prepared, { isDeployed: true });
  }

  /** Prepares the deployed services, except those being deleted. */
  async existing(summaries: readonly ServiceSummary[]): Promise<readonly PreparedService[]> {
    const { membership, store } = this.context;
    const found: PreparedService[] = [];
    for (const { view: { ref } } of summaries) {
      this.options.checkTime();
      try {
        const state = await readServiceState(store, ref, membership);
        if (!state.graph || !state.asked || state.asked.spec.deleting) continue;
        const service = await this.#prepare(await this.#drafter.prepareChange(state));
        if (service) found.push(service);
      } catch (error) {
        if (!(error instanceof ProblemError) || error.problem.code === "STATE_UNREACHABLE") {
          throw error;
        }
        const what = `Cannot rehearse service "${formatServiceRef(ref)}"`;
        this.problems.push({ ...error.problem, what, why: error.problem.what });
      }
    }
    return found;
  }

  async #prepare(
    prepared: PreparedDraft,
    options: Pick<RehearsedService, "isDeployed"> = {},
  ): Promise<PreparedService | undefined> {
    if (prepared.graph === undefined) return undefined;
    const { state } = prepared.graph;
    const memory = this.options.memory?.of(state) ?? new Map();
    const graph = { ...prepared.graph, clout: withMemory(prepared.graph.clout, memory) };
    const { placing, inventory, requirements } = await preparePlacement(this.context, graph);
    const { requests, ...known } = inventory;
    const hosts = await withUnmetRequirements(
      this.context,
      await takeInventory(this.context, known),
      requirements,
    );
    const unbound = movingWithData(state, this.options.movesDataFrom ?? []);
    const rehearsed = {
      placing: { ...placing, ...(unbound.size > 0 && { unbound }) },
      hosts,
      countsRequests: requests !== undefined,
      ...options,
    };
    return { prepared, state, rehearsed };
  }
}

/** Returns the instances that a drain moves with their data. The replicas of an `each_host` node never move, and leave their data behind. */
function movingWithData(state: ServiceState, hosts: readonly string[]): ReadonlySet<string> {
  const drained = state.instances.filter(({ host, want }) =>
    want !== "absent" && hosts.includes(host)
  );
  if (state.graph === undefined || drained.length === 0) return new Set();
  const onEachHost = nodesOnEachHost(state.graph.spec.clout);
  const groups = drained.map((each) => movedWith(state, each)).filter((
    { directories, instances },
  ) =>
    directories.length > 0 &&
    !instances.some(({ id }) => onEachHost.includes(partsOfInstanceId(id).node))
  );
  return new Set(
    groups.flatMap(({ directories, instances }) => [
      ...instances,
      ...directories.map(({ directory }) => directory),
    ]).map(({ id }) => id),
  );
}

/** Returns the services with instances on `hosts`, plus the `each_host` services if a host is added. */
export function affectedSummaries(
  summaries: readonly ServiceSummary[],
  hosts: ReadonlySet<string>,
  isHostAdded: boolean,
): readonly ServiceSummary[] {
  const isAffected = ({ host, wanted }: ServiceHostUsage) => wanted > 0 && hosts.has(host);
  return summaries.filter(({ hosts, view }) =>
    hosts.some(isAffected) || isHostAdded && view.eachHost !== undefined
  );
}
