/**
 * Runs of operations and workflows. `RunHandler` and `TriggerController` create a run, whose tasks `StepBuilder`
 * derives from the template. On each host, `RunController` selects the due tasks from the `RunState`, and `TaskRunner`
 * executes them.
 */
import {
  formatServiceRef,
  LruCache,
  sameJson,
  type ServiceRef,
  toProblem,
} from "../../../../base/mod.ts";
import { hasOperations, isEnded, type RunTask } from "../../../../plan/mod.ts";
import { changeDocument } from "../../../../store/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import { formatRfc3339 } from "../../../runtime/context/agent_context.ts";
import type { Signal } from "../../../runtime/context/bus.ts";
import { Backoff } from "../../../runtime/controllers/backoff.ts";
import { type Controller, onStart } from "../../../runtime/controllers/controller.ts";
import { WorkQueue } from "../../../runtime/controllers/work_queue.ts";
import { instancesOf, type ServiceState } from "../../../services/state/service_state.ts";
import { taskHostResolver } from "./task_hosts.ts";
import { LocalRunResults } from "./local_run_results.ts";
import { pruneRuns } from "./prune_runs.ts";
import { describeTask, readRun, type RunState } from "./run_state.ts";
import type { ScriptLocks } from "./script_locks.ts";
import type { Prepared, TaskRunner } from "./task_runner.ts";

/** The delay between polls for the progress of other hosts, because the gossip notification can be lost. */
const pollBackoff = new Backoff(5_000, 60_000);

/** The maximum number of concurrent tasks on this host. */
const taskConcurrency = 16;

/** The size of the cache of finished runs. */
const endedCacheMax = 10_000;

/** Limits the cache of announced runs: the number of services, and the number of runs for each service. */
const announcedServicesMax = 1_000;
const announcedRunsMax = 20;

/**
 * Executes this host's tasks of each run once their predecessors have ended on any host. There is no leader: each
 * result is written to shared storage before any dependent task starts.
 */
export class RunController {
  readonly #context: EngineContext;
  readonly #tasks: TaskRunner;
  readonly #locks: ScriptLocks;
  readonly #queue: WorkQueue<ServiceRef>;
  /** By service with an unfinished run: the number of polls since the last notification. */
  readonly #polls = new Map<string, number>();
  readonly #localResults = new Map<string, LocalRunResults>();
  /** The monotonic time since which each run is known to have ended. */
  readonly #endedSince = new LruCache<number>({ entriesMax: endedCacheMax });
  /** Run ids from gossip hints, which a directory listing on NFS may not show yet. */
  readonly #announced = new LruCache<readonly string[]>({ entriesMax: announcedServicesMax });
  /** The services that have operations and instances on this host. */
  readonly #services = new Map<string, ServiceRef>();
  /** The instances that are currently running a task. */
  readonly #busy = new Set<string>();
  readonly #working = new Set<Promise<void>>();

  constructor(context: EngineContext, tasks: TaskRunner, locks: ScriptLocks) {
    this.#context = context;
    this.#tasks = tasks;
    this.#locks = locks;
    this.#queue = new WorkQueue(context.clock, formatServiceRef);
  }

  /** A script that is running at shutdown is stopped, and runs again after the agent restarts. */
  controllers(): [Controller<ServiceRef>, Controller] {
    const { bus, isolation } = this.#context;
    return [{
      name: "runs",
      action: "process the runs of a service",
      queue: this.#queue,
      concurrency: Infinity,
      triggers: [
        () => bus.listen((signal) => this.#onSignal(signal)),
        () => isolation.onLifted(() => this.#services.forEach((ref) => this.enqueue(ref))),
      ],
      reconcile: async (ref) => {
        const key = formatServiceRef(ref);
        const polls = (this.#polls.get(key) ?? 0) + 1;
        this.#polls.set(key, polls);
        const isOpen = await this.#reconcile(ref).catch((error) => this.#logFailure(error, ref));
        if (isOpen) return { ms: pollBackoff.delayMs(polls) };
        this.#polls.delete(key);
      },
      stop: () => Promise.all(this.#working),
    }, {
      name: "run-folders",
      action: "remove the folders of old runs",
      triggers: [onStart],
      reconcile: () => this.#recover().catch(() => {}),
    }];
  }

  #onSignal(signal: Signal): void {
    if (signal.kind !== "observed" && signal.kind !== "graph" && signal.kind !== "run") return;
    if (!this.#services.has(formatServiceRef(signal.ref))) return;
    if (signal.kind === "graph") void this.#forgetIfDeleted(signal.ref).catch(() => {});
    if (signal.kind === "run") this.#onAnnounced(signal.ref, signal.id);
    this.enqueue(signal.ref);
  }

  /** Called at the start of each reconcile pass over a service. */
  onServiceChanged({ ref, graph, instances }: ServiceState): void {
    const key = formatServiceRef(ref);
    const isHere = instances.some(({ host }) => host === this.#context.host) ||
      // This host must still report the results of tasks that it has started.
      [...this.#localResults.keys()].some((each) => each.startsWith(`${key} `));
    if (!isHere || !graph || !hasOperations(graph.spec.clout)) return void this.#forget(ref);
    this.#services.set(key, ref);
    this.enqueue(ref);
  }

  #onAnnounced(ref: ServiceRef, id: string): void {
    const key = formatServiceRef(ref);
    const others = (this.#announced.get(key) ?? []).filter((each) => each !== id);
    this.#announced.set(key, [...others, id].slice(-announcedRunsMax));
  }

  /** Queues a check of a service's runs, and resets the poll backoff. */
  enqueue(ref: ServiceRef): void {
    this.#polls.delete(formatServiceRef(ref));
    this.#queue.add(ref);
  }

  #forget(ref: ServiceRef): void {
    const key = formatServiceRef(ref);
    this.#services.delete(key);
    for (const each of this.#localResults.keys()) {
      if (each.startsWith(`${key} `)) this.#localResults.delete(each);
    }
    this.#polls.delete(key);
    this.#queue.remove(ref);
  }

  async #forgetIfDeleted(ref: ServiceRef): Promise<void> {
    if (await this.#context.store.graph(ref).listed() === undefined) {
      this.#forget(ref);
    }
  }

  /**
   * At startup, removes the script folders of deleted runs, and resumes interrupted runs. If an instance has moved in
   * the meantime, its new host is waiting for this host to release the task.
   */
  async #recover(): Promise<void> {
    const { files, options, store } = this.#context;
    const above = `${options.own}/runs`;
    if (await files.stat(above) === undefined) return;
    for (const name of await files.list(above)) {
      const [namespace, service, id] = name.split(".");
      const ref = { namespace, service };
      // Read the run directly, because a directory listing on NFS may not show it yet.
      const run = await readRun(store, ref, id);
      if (run === undefined) await removeFolder(files, `${above}/${name}`);
      else if (!run.hasEnded) {
        await this.#localResultsOf(run);
        this.#services.set(formatServiceRef(ref), ref);
        this.enqueue(ref);
      }
    }
  }

  /** Advances all runs of a service. Returns whether any run is unfinished. */
  async #reconcile(ref: ServiceRef): Promise<boolean> {
    const { clock, store } = this.#context;
    const listed = await store.runs.list(ref);
    const ids = new Set([...listed, ...this.#announced.get(formatServiceRef(ref)) ?? []]);
    let isOpen = false;
    for (const id of ids) {
      const key = keyOf(ref, id);
      if (this.#endedSince.get(key) !== undefined) continue;
      const run = await readRun(store, ref, id);
      if (run === undefined) continue;
      if (run.hasEnded && !this.#localResults.get(key)?.active.size) await this.#end(run);
      else {
        isOpen = true;
        await this.#advance(run);
      }
    }
    const known = listed.map((id) => [id, this.#endedSince.get(keyOf(ref, id))] as const);
    await pruneRuns(store, ref, known, clock.monotonicMs());
    return isOpen;
  }

  async #advance(run: RunState): Promise<void> {
    const { host, store } = this.#context;
    const { due } = run.progress;
    if (due.length === 0) return;
    const results = await this.#localResultsOf(run);
    const graph = await store.graph(run.ref).listed();
    const hostOf = graph && taskHostResolver(graph.spec.clout, instancesOf(graph));
    const moved: Record<string, string> = {};
    for (const task of due) {
      const now = hostOf?.(task);
      const owner = run.hostOf(task);
      const hasMoved = now !== undefined && now !== owner;
      if (hasMoved && now === host && run.resultOf(task) === undefined) moved[task.id] = host;
      if (owner !== host || hasMoved && results.resultOf(task) === undefined) continue;
      this.#start(run, task, results);
    }
    if (Object.keys(moved).length === 0) return;
    // The old and the new host each write their claim and then read the other's, so at most one of them runs the task.
    await changeDocument(store.runs.of(run.ref, run.id), (before) => {
      const known = { ...before?.moved, ...moved };
      return before && !sameJson(known, before.moved ?? {})
        ? { ...before, moved: known }
        : undefined;
    });
    this.enqueue(run.ref);
  }

  /** Starts a task, unless the task is already running or its instance is busy. */
  #start(run: RunState, task: RunTask, results: LocalRunResults): void {
    const instance = `${formatServiceRef(run.ref)}/${task.instance}`;
    if (results.active.has(task.id) || this.#busy.has(instance)) return;
    if (this.#busy.size >= taskConcurrency) return;
    results.active.add(task.id);
    this.#busy.add(instance);
    const work = async () => {
      let hasChanged = false;
      try {
        hasChanged = await this.#execute(run, task, results);
      } catch (error) {
        this.#logFailure(error, run.ref);
      }
      results.active.delete(task.id);
      this.#busy.delete(instance);
      // Tasks of other runs may have been waiting for the instance or for a free slot.
      if (hasChanged) { for (const ref of this.#queue.keys()) this.enqueue(ref); }
    };
    const working = work().finally(() => this.#working.delete(working));
    this.#working.add(working);
  }

  /** Executes a task. Returns whether its result has changed. */
  async #execute(run: RunState, task: RunTask, results: LocalRunResults): Promise<boolean> {
    const { clock } = this.#context;
    const at = () => formatRfc3339(clock.nowMs());
    const before = results.resultOf(task);
    // The task has ended, but writing its result failed, so retry only the write.
    if (isEnded(before?.state)) return await results.write(task, before);
    const prepared = await this.#tasks.prepare(run, task);
    if (prepared === "moved") return await results.write(task, undefined);
    if ("outcome" in prepared) {
      const outcome = results.applyTimeout(task, prepared.outcome);
      return await results.write(task, { ...outcome, at: at() });
    }
    const lock = prepared.state && await this.#locks.acquire(prepared.state, run.id, task);
    if (lock && "why" in lock) {
      // A task that an earlier agent has started stays `running`, so that no other host takes it.
      return before?.state !== "running" &&
        await results.write(task, { state: "waiting", why: lock.why, at: at() });
    }
    try {
      return await this.#begin(run, task, results, prepared.begin);
    } finally {
      lock?.release();
    }
  }

  /** Claims a prepared task for this host, and runs the task. Returns whether its result has changed. */
  async #begin(
    run: RunState,
    task: RunTask,
    results: LocalRunResults,
    begin: Extract<Prepared, { begin: unknown }>["begin"],
  ): Promise<boolean> {
    const { clock, store, host } = this.#context;
    const at = (): string => formatRfc3339(clock.nowMs());
    const before = results.resultOf(task);
    if (before?.state !== "running") {
      await results.write(task, { state: "running", at: at() });
      const now = await store.runs.of(run.ref, run.id).newest();
      const owner = now?.spec.moved?.[task.id] ?? task.host;
      if (now === undefined || owner !== host || now.spec.cancelled) {
        return await results.write(task, undefined);
      }
    }
    const sinceMs = clock.monotonicMs();
    const outcome = await begin(this.#context.shutdown.signal);
    // A task that the shutdown has interrupted stays `running`, and runs again after the agent restarts.
    if (this.#context.shutdown.signal.aborted && outcome.state !== "done") return false;
    const tookMs = Math.round(clock.monotonicMs() - sinceMs);
    const { ref, id } = run;
    const text = `${describeTask(task)} of ${task.instance}: ${outcome.state}`;
    this.#context.logger.log("info", text, { ...ref, run: id });
    return await results.write(task, { ...outcome, at: at(), tookMs });
  }

  async #localResultsOf(run: RunState): Promise<LocalRunResults> {
    const key = keyOf(run.ref, run.id);
    const known = this.#localResults.get(key);
    if (known) return known;
    const results = await LocalRunResults.read(this.#context, run);
    this.#localResults.set(key, results);
    return results;
  }

  /** Cleans up after a finished run. The host of the last task records the `run-ended` event. */
  async #end(run: RunState): Promise<void> {
    const { clock, files, host, recorder } = this.#context;
    const key = keyOf(run.ref, run.id);
    const hadResults = this.#localResults.delete(key);
    this.#endedSince.set(key, clock.monotonicMs());
    await removeFolder(files, this.#tasks.folderOf(run));
    const last = run.tasks.filter((task) => run.resultOf(task)).at(-1);
    if (!hadResults || last === undefined || run.hostOf(last) !== host) return;
    const { name, state: end, problem } = run.view();
    const state = end === "done" && problem ? "incomplete" : end;
    await recorder.record({
      ref: run.ref,
      type: "run-ended",
      data: { run: run.id, name, state, ...(problem && { why: problem.why ?? problem.what }) },
    });
  }

  #logFailure(error: unknown, ref: ServiceRef): true {
    const { what, why } = toProblem(error, "process the runs of a service");
    this.#context.logger.log("warning", what, { ...ref, ...(why !== undefined && { why }) });
    return true;
  }
}

function keyOf(ref: ServiceRef, id: string): string {
  return `${formatServiceRef(ref)} ${id}`;
}

async function removeFolder(files: EngineContext["files"], path: string): Promise<void> {
  const info = await files.stat(path);
  if (info === undefined) return;
  if (info.kind !== "directory") return await files.remove(path);
  for (const name of await files.list(path)) await removeFolder(files, `${path}/${name}`);
  await files.removeDirectory(path);
}
