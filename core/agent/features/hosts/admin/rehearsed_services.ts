import { formatServiceRef, hasErrors, type Problem, ProblemError } from "../../../../base/mod.ts";
import { type Instance, type ServiceHostUsage, usageByHost } from "../../../../plan/mod.ts";
import { type RehearsedService, withMemory } from "../../../../rehearse/mod.ts";
import { Drafter, type Prepared } from "../../../engine/deploy/draft.ts";
import { takeInventory } from "../../../engine/deploy/inventory.ts";
import { askPlacing } from "../../../engine/deploy/placing.ts";
import type { DeployRequest } from "../../../engine/deploy/requests.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import type { ServiceSummary } from "../../../services/state/kept_summaries.ts";
import {
  isRemoved,
  readServiceState,
  readServiceStates,
  type ServiceState,
} from "../../../services/state/service_state.ts";
import type { MeasuredMemory } from "./memory_used.ts";

/** A service with what the agent knows of it besides. */
export interface PreparedService {
  readonly prepared: Prepared;
  readonly state: ServiceState;
  readonly rehearsed: RehearsedService;
}

/** Prepares services for a rehearsal as their next plan would. One that cannot be read keeps no other from it. */
export class ServicePreparer {
  readonly problems: Problem[] = [];
  readonly #context: EngineContext;
  readonly #drafter: Drafter;
  readonly #memory: MeasuredMemory | undefined;
  readonly #withData: boolean;
  readonly #checkTime: () => void;

  /** With `memory`, that counts where templates are silent; `withData` lets data move with its users. `checkTime` throws once it takes too long. */
  constructor(
    context: EngineContext,
    { memory, withData = false, checkTime }: {
      memory?: MeasuredMemory;
      withData?: boolean;
      checkTime: () => void;
    },
  ) {
    this.#checkTime = checkTime;
    this.#withData = withData;
    this.#context = context;
    this.#drafter = new Drafter(context);
    this.#memory = memory;
    this.problems.push(...memory?.problems ?? []);
  }

  /** Returns what hosts have of all services, by name. */
  async shares(
    summaries: readonly ServiceSummary[],
  ): Promise<ReadonlyMap<string, readonly ServiceHostUsage[]>> {
    const { membership, store } = this.#context;
    const memory = this.#memory;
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

  /** Asks hosts for the steps of a service as it would be; what they lack is among the problems from then on. */
  async ask(
    { prepared }: PreparedService,
    instances: readonly Instance[],
    hosts: readonly string[],
  ): Promise<void> {
    if (prepared.graph === undefined) return;
    const plans = await this.#drafter.askHosts(prepared.parts, prepared.graph, instances, hosts);
    this.problems.push(...plans.flatMap(({ problems }) => problems));
  }

  /** Returns a service that is to be deployed first; nothing where its template has errors. */
  async deployed(request: DeployRequest): Promise<PreparedService | undefined> {
    const prepared = await this.#drafter.prepare(request);
    this.problems.push(...prepared.problems);
    if (hasErrors(prepared.problems)) return undefined;
    return await this.#prepare(prepared, { isDeployed: true });
  }

  /** Returns services that are there, without those that are to go. */
  async there(summaries: readonly ServiceSummary[]): Promise<readonly PreparedService[]> {
    const { membership, store } = this.#context;
    const found: PreparedService[] = [];
    for (const { view: { ref } } of summaries) {
      this.#checkTime();
      try {
        const state = await readServiceState(store, ref, membership);
        if (!state.graph || !state.asked || state.asked.spec.deleting) continue;
        const service = await this.#prepare(await this.#drafter.prepareAgain(state));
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
    prepared: Prepared,
    options: Pick<RehearsedService, "isDeployed"> = {},
  ): Promise<PreparedService | undefined> {
    if (prepared.graph === undefined) return undefined;
    const { state } = prepared.graph;
    const memory = this.#memory?.of(state) ?? new Map();
    const graph = { ...prepared.graph, clout: withMemory(prepared.graph.clout, memory) };
    const { placing, inventory } = await askPlacing(this.#context, graph);
    const { requests, ...known } = inventory;
    const hosts = await takeInventory(this.#context, known);
    const ids = state.instances.map(({ id }) => id);
    const rehearsed = {
      placing: { ...placing, ...(this.#withData && { unbound: new Set(ids) }) },
      hosts,
      countsRequests: requests !== undefined,
      ...options,
    };
    return { prepared, state, rehearsed };
  }
}

/** Returns the services that changes of hosts may concern: those on them, those that wait, and those with an instance on each host. */
export function concerned(
  summaries: readonly ServiceSummary[],
  hosts: ReadonlySet<string>,
  isHostAdded: boolean,
): readonly ServiceSummary[] {
  const isThere = ({ host, wanted }: ServiceHostUsage) => wanted > 0 && hosts.has(host);
  return summaries.filter(({ hosts, view }) =>
    hosts.some(isThere) || isHostAdded && view.eachHost !== undefined
  );
}
