import {
  compareStrings,
  fail,
  formatServiceRef,
  type JsonObject,
  mapConcurrently,
  message,
  requireCapability,
  type ServiceRef,
  suggest,
} from "../../../../base/mod.ts";
import { hasOperations, type RunStep, tasksOf } from "../../../../plan/mod.ts";
import { changeDocument, isConflict, type RunSpec, type Store } from "../../../../store/mod.ts";
import { askedNow } from "../../../engine/deploy/write_draft.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import type { StatusNotes } from "../../../engine/feature.ts";
import {
  knownRequester,
  type Progress,
  type RequestedBy,
} from "../../../runtime/context/progress.ts";
import { findHost } from "../../../runtime/members/find_host.ts";
import { refuseConfinedRun } from "../../confinement/confined_items.ts";
import {
  inputRedactor,
  maskInputs,
  secretInputsOf,
} from "../../../services/state/secret_inputs.ts";
import {
  awayAmong,
  requireService,
  type ServiceState,
} from "../../../services/state/service_state.ts";
import { buildSteps } from "./build_run.ts";
import type { RunChange, RunRequest, RunView } from "./requests.ts";
import { followRun, runNotes } from "./run_progress.ts";
import { notifyRunChanged, readRun, RunState } from "./run_state.ts";
import { snapshotWithRunState } from "./task_runner.ts";

const idBytes = 4;

/** The maximum number of concurrent reads from shared storage. */
const readsMax = 16;

/** The maximum number of stored runs for a service. Runs are pruned an hour after they end. */
const runsMax = 500;

/** Handles API requests for runs of operations and workflows. The instances' hosts execute the tasks. */
export class RunHandler {
  readonly #context: EngineContext;

  constructor(context: EngineContext) {
    this.#context = context;
  }

  /** Starts a run, and returns its initial state. */
  async begin(ref: ServiceRef, request: RunRequest & RequestedBy): Promise<RunView> {
    const { language, membership, store } = this.#context;
    const state = await requireService(store, ref, membership, "newest");
    if (state.graph === undefined || state.asked?.spec.deleting) {
      fail("AGENT_RUN_REFUSED", {
        what: `Cannot run "${request.name}" of service "${formatServiceRef(ref)}"`,
        why: state.graph ? "The service is being deleted" : "The service has not started yet",
        fix: message("See: ", suggest(`why ${formatServiceRef(ref)}`)),
      });
    }
    const snapshot = await snapshotWithRunState(this.#context, state);
    refuseConfinedRun(snapshot);
    const steps = buildSteps(snapshot, language, request);
    const forgotten = await this.#hostsOf(request.forget);
    const redactor = await inputRedactor(store, state);
    const spec = {
      name: request.name,
      asked: askedNow(this.#context, request.by),
      inputs: maskInputs(
        redactor.json((request.inputs ?? {}) as JsonObject),
        secretInputsOf(state),
      ),
      steps,
      ...(forgotten.length > 0 && { forgotten }),
    };
    if (request.dryRun) return await this.#plan(ref, spec);
    await refuseOlder(store, steps, forgotten);
    const id = this.#context.random.bytes(idBytes).toHex();
    await this.write(ref, id, spec, request.by);
    return await this.get(ref, id);
  }

  /** Creates a run. Returns false if a run with this id already exists. */
  async write(
    ref: ServiceRef,
    id: string,
    spec: RunSpec<readonly RunStep[]>,
    by?: string,
  ): Promise<boolean> {
    const { recorder, store } = this.#context;
    if ((await store.runs.list(ref)).length >= runsMax) {
      fail("AGENT_RUN_REFUSED", {
        what: `Cannot run "${spec.name}" of service "${formatServiceRef(ref)}" yet`,
        why:
          `The service has reached the limit of ${runsMax} stored runs. Each run is kept for an hour after it ends`,
        fix: "Wait, or run less often",
      });
    }
    const hosts = new Set(tasksOf(spec.steps).map(({ host }) => host));
    try {
      await store.runs.prepare(ref, id, [...hosts]);
      await store.runs.of(ref, id).write(spec as unknown as RunSpec, 0);
    } catch (error) {
      if (!isConflict(error)) throw error;
      return false;
    }
    const { name, asked: { why } } = spec;
    const askedBy = knownRequester(by);
    await recorder.record({
      ref,
      type: "run-begun",
      by,
      data: { run: id, name, ...(why !== undefined && { why }), ...(askedBy && { askedBy }) },
    });
    await notifyRunChanged(this.#context, { ref, id });
    return true;
  }

  /** Returns a service's stored runs, oldest first. */
  async list(ref: ServiceRef): Promise<RunView[]> {
    const { membership, store } = this.#context;
    await requireService(store, ref, membership);
    const nameOf = await hostNames(this.#context.store);
    const ids = await store.runs.list(ref);
    const runs = await mapConcurrently(ids, readsMax, (id) => readRun(store, ref, id));
    return runs.flatMap((run) => run ? [run.view(nameOf)] : [])
      .sort((a, b) => compareStrings(a.at, b.at));
  }

  /** Returns the lines that `why` prints about a service's runs. */
  async notes({ ref, graph }: ServiceState): Promise<StatusNotes> {
    if (graph === undefined || !hasOperations(graph.spec.clout)) return { lines: [] };
    const { membership, store } = this.#context;
    const ids = await store.runs.list(ref);
    if (ids.length === 0) return { lines: [] };
    const runs = await mapConcurrently(ids, readsMax, (id) => readRun(store, ref, id));
    return runNotes(runs.filter((each) => each !== undefined), {
      nameOf: await hostNames(store),
      isAway: (host) => awayAmong([host], membership).length > 0,
    });
  }

  async get(ref: ServiceRef, id: string): Promise<RunView> {
    return (await this.#read(ref, id)).view(await hostNames(this.#context.store));
  }

  /** Streams a run's progress until the run ends. */
  async *follow(ref: ServiceRef, id: string, signal: AbortSignal): AsyncIterable<Progress> {
    const nameOf = await hostNames(this.#context.store);
    yield* followRun(
      this.#context,
      ref,
      async () => (await this.#read(ref, id)).view(nameOf),
      signal,
    );
  }

  /** Cancels a run's remaining tasks, or skips the tasks of hosts that will not return. */
  async change(ref: ServiceRef, id: string, change: RunChange & RequestedBy): Promise<RunView> {
    const run = await this.#read(ref, id);
    if (run.hasEnded) {
      fail("AGENT_RUN_REFUSED", {
        what: `Cannot change run "${id}" of service "${formatServiceRef(ref)}": the run has ended`,
        fix: message(
          "Run it again: ",
          suggest(`service run ${formatServiceRef(ref)} ${run.spec.name}`),
        ),
      });
    }
    const hosts = await this.#hostsOf(change.forget);
    const now = askedNow(this.#context, change.by);
    await changeDocument(this.#context.store.runs.of(ref, id), (before) =>
      before && {
        ...before,
        ...(hosts.length > 0 && {
          forgotten: [...new Set([...before.forgotten ?? [], ...hosts])],
        }),
        ...(change.cancel && { cancelled: now }),
      });
    await notifyRunChanged(this.#context, { ref, id });
    return await this.get(ref, id);
  }

  async #read(ref: ServiceRef, id: string): Promise<RunState> {
    const { membership, store } = this.#context;
    const run = await readRun(store, ref, id);
    if (run) return run;
    await requireService(store, ref, membership);
    fail("AGENT_RUN_UNKNOWN", {
      what: `Service "${formatServiceRef(ref)}" has no run "${id}"`,
      why: "Only the newest 20 runs and the runs of the last hour are kept",
      fix: message("See: ", suggest(`service runs ${formatServiceRef(ref)}`)),
    });
  }

  async #plan(ref: ServiceRef, spec: RunSpec<readonly RunStep[]>): Promise<RunView> {
    const { host } = this.#context;
    const writer = { host, boot: "" };
    const document = { format: 1, kind: "run", generation: 1, epoch: 1, writer };
    const run = new RunState(ref, "", { ...document, spec: spec as unknown as RunSpec }, new Map());
    return { ...run.view(await hostNames(this.#context.store)), state: "planned" };
  }

  async #hostsOf(names: readonly string[] = []): Promise<string[]> {
    return await Promise.all(names.map((each) => findHost(this.#context.store, each)));
  }
}

/** Throws if a run needs a host whose agent is too old to support runs. */
async function refuseOlder(
  store: Pick<Store, "host">,
  steps: readonly RunStep[],
  forgotten: readonly string[],
): Promise<void> {
  const hosts = new Set(tasksOf(steps).map(({ host }) => host)).difference(new Set(forgotten));
  for (const host of hosts) {
    const spec = await store.host(host).read();
    if (spec === undefined) continue;
    requireCapability(spec, "runs", { what: `Cannot run anything on host "${spec.name}" yet` });
  }
}

/** Returns a function that maps host ids to host names. */
async function hostNames(
  store: Pick<Store, "host" | "hosts">,
): Promise<(host: string) => string> {
  const names = new Map(
    await mapConcurrently(await store.hosts(), readsMax, async (id) => {
      const spec = await store.host(id).read().catch(() => undefined);
      return [id, spec?.name ?? id] as const;
    }),
  );
  return (host) => names.get(host) ?? host;
}
