/**
 * Spares the hosts of independent replicas from reading all statuses during a rolling update.
 *
 * 1. The service's first live host reads all statuses, and rewrites a summary for as long as a replica waits for its turn.
 * 2. A waiting host polls only the summary, and runs a reconcile pass when its turn has come.
 * 3. A host takes its turn only if it has just seen the summary change, which proves that the summary is recent.
 * 4. If the summary does not change, the host reads all statuses. So an update depends on no particular host or agent version.
 */
import { formatServiceRef, type ServiceRef } from "../../../../base/mod.ts";
import { skipDamaged } from "../../../../store/mod.ts";
import type { AgentContext } from "../../../runtime/context/agent_context.ts";
import type { Controller } from "../../../runtime/controllers/controller.ts";
import { type Delay, WorkQueue } from "../../../runtime/controllers/work_queue.ts";
import { hasIndependentReplicas } from "../../../services/state/local_state.ts";
import { readServiceState, type ServiceState } from "../../../services/state/service_state.ts";
import { type DoneSince, ReplicaProgress } from "./replica_progress.ts";

const writeIntervalMs = 500;
const pollIntervalMs = 500;

/** The limit on the time to build a summary, and on the time from its write to its use. */
const recentMs = 2_000;

/** If a summary is unchanged for this long, its writer is presumed lost. */
const abandonedMs = 10_000;

/** Whether a local instance may be updated, given `RolloutSpec.progress`. */
type IsTurn = (progress: string) => boolean;

/** The state of a host that follows one generation's summary. Times are monotonic. */
interface Reader {
  readonly generation: number;
  waiters: IsTurn[];
  progress?: string;
  nonce?: number;
  readMs: number;
  /** The start of the last read that did not return the current summary. */
  writtenAfterMs: number;
}

export class RolloutSummaries {
  readonly #readers = new Map<string, Reader>();
  readonly #doneSince = new Map<string, DoneSince>();
  readonly #writes: WorkQueue<ServiceRef>;
  readonly #polls: WorkQueue<ServiceRef>;

  constructor(private readonly context: AgentContext) {
    this.#writes = new WorkQueue(context.clock, formatServiceRef);
    this.#polls = new WorkQueue(context.clock, formatServiceRef);
  }

  controllers(): Controller<ServiceRef>[] {
    return [{
      name: "rollout-summaries",
      action: "summarise a rolling update",
      queue: this.#writes,
      concurrency: Infinity,
      reconcile: (ref) => this.#write(ref),
    }, {
      name: "rollout-turns",
      action: "poll a rolling update",
      queue: this.#polls,
      concurrency: Infinity,
      reconcile: (ref) => this.#poll(ref),
    }];
  }

  /** Called at the start of each reconcile pass. */
  track(state: ServiceState): void {
    const key = formatServiceRef(state.ref);
    const reader = this.#readers.get(key);
    if (reader) reader.waiters = [];
    if (reader?.generation !== state.graph?.generation) this.#readers.delete(key);
    if (this.#isWriter(state)) this.#writes.add(state.ref);
  }

  /** Returns the progress of all instances, or `undefined` if no host maintains the summary. */
  async read({ graph, ref }: ServiceState, signal: AbortSignal): Promise<string | undefined> {
    const { clock, logger } = this.context;
    const key = formatServiceRef(ref);
    const reader = this.#readers.get(key) ??
      { generation: graph!.generation, waiters: [], readMs: -Infinity, writtenAfterMs: -Infinity };
    this.#readers.set(key, reader);
    const endMs = clock.monotonicMs() + recentMs;
    for (;;) {
      await this.#refresh(ref, reader);
      const nowMs = clock.monotonicMs();
      if (reader.progress && nowMs - reader.writtenAfterMs <= recentMs) return reader.progress;
      if (signal.aborted) return undefined;
      if (nowMs >= endMs) {
        const message =
          "The rolling update has no recent summary: reading the status of every host";
        return void logger.log("info", message, { ...ref });
      }
      await clock.sleep(pollIntervalMs, signal).catch(() => {});
    }
  }

  /** Requests a pass when `isTurn` is true, or when the summary is abandoned. Must follow a successful `read`. */
  awaitTurn(ref: ServiceRef, isTurn: IsTurn): void {
    this.#readers.get(formatServiceRef(ref))!.waiters.push(isTurn);
    this.#polls.addAfter(ref, { ms: pollIntervalMs });
  }

  async #poll(ref: ServiceRef): Promise<Delay | undefined> {
    const { bus, clock } = this.context;
    const reader = this.#readers.get(formatServiceRef(ref));
    if (!reader?.waiters.length) return;
    await this.#refresh(ref, reader);
    const { progress, waiters, writtenAfterMs } = reader;
    const isCurrent = progress !== undefined && clock.monotonicMs() - writtenAfterMs < abandonedMs;
    if (isCurrent && !waiters.some((isTurn) => isTurn(progress))) return { ms: pollIntervalMs };
    bus.requestReconcile(ref, "rolling-update");
  }

  async #refresh(ref: ServiceRef, reader: Reader): Promise<void> {
    const { clock, store } = this.context;
    const startMs = clock.monotonicMs();
    const summary = await store.rollout(ref).read().catch(skipDamaged);
    if (summary?.nonce !== reader.nonce) reader.writtenAfterMs = reader.readMs;
    reader.readMs = startMs;
    reader.nonce = summary?.nonce;
    reader.progress = summary?.generation === reader.generation ? summary.progress : undefined;
  }

  async #write(ref: ServiceRef): Promise<Delay | undefined> {
    const { clock, membership, random, store } = this.context;
    const key = formatServiceRef(ref);
    const startMs = clock.monotonicMs();
    const state = await readServiceState(store, ref, membership);
    const doneSince: DoneSince = this.#doneSince.get(key) ?? new Map();
    const replicas = this.#isWriter(state) && new ReplicaProgress(this.context, state, doneSince);
    if (!replicas || !replicas.isAnyWaiting()) return void this.#doneSince.delete(key);
    this.#doneSince.set(key, doneSince);
    if (clock.monotonicMs() - startMs <= recentMs) {
      const { generation } = state.graph!;
      const nonce = Math.floor(random.next() * 2 ** 32);
      await store.rollout(ref).write({ generation, nonce, progress: replicas.summarise() });
    }
    return { ms: writeIntervalMs };
  }

  /** Two hosts may disagree about liveness, and both write. Either host's summary is correct. */
  #isWriter({ graph, instances }: ServiceState): boolean {
    const { host: self, membership } = this.context;
    const first = instances.find(({ host, want }) =>
      want === "running" && membership.liveness(host) === "alive"
    );
    return first?.host === self && hasIndependentReplicas({ clout: graph!.spec.clout, instances });
  }
}
