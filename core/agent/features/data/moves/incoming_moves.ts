import {
  fail,
  formatServiceRef,
  ProblemError,
  type ServiceRef,
  toProblem,
} from "../../../../base/mod.ts";
import type { CopyProgress } from "../../../../copy/mod.ts";
import { type HeldData, type Instance, isMountedByService } from "../../../../plan/mod.ts";
import { FileError } from "../../../../ports/mod.ts";
import type { MoveStage } from "../../../runtime/context/events.ts";
import { Backoff } from "../../../runtime/controllers/backoff.ts";
import type { Controller } from "../../../runtime/controllers/controller.ts";
import { WorkQueue } from "../../../runtime/controllers/work_queue.ts";
import type { PeerHandlers } from "../../../runtime/members/peers.ts";
import { requireService, type ServiceState } from "../../../services/state/service_state.ts";
import { copyOf, pathOf, serviceOf } from "../directories/copy_of.ts";
import { type DataContext, livePeer } from "../directories/data_context.ts";
import { copySourceId, movedKey, movedWith } from "../directories/moved_data.ts";
import type { MoveRef } from "../directories/outgoing_moves.ts";
import type { MoveDownloads } from "./move_downloads.ts";
import type { MoveHandler } from "./move_handler.ts";

/** The maximum number of concurrent moves to one host. */
const movesMax = 2;
/** The instances are stopped after a copy round that is shorter than this, or after `roundsMax` rounds. */
const shortRoundMs = 5_000;
const roundsMax = 3;
/** The maximum number of comparisons. Each failed comparison is followed by another copy round. */
const comparisonsMax = 3;
const holdRenewalIntervalMs = 10_000;
const stopPollIntervalMs = 200;
const reportIntervalMs = 30_000;
const backoff = new Backoff(5_000, 5 * 60_000);

/** Errors that a retry cannot fix. The move is cancelled, and the user must request it again. */
const permanentCodes: ReadonlySet<string> = new Set([
  "COPY_DISK_FULL",
  "COPY_IN_THE_WAY",
  "COPY_MOUNT_BELOW",
  "COPY_NO_ROOM",
  "COPY_OWNER_MISSING",
  "COPY_TOOLS",
  "PLAN_REFUSED",
]);

interface Task {
  readonly state: ServiceState;
  readonly instance: Instance;
  readonly cancellation: AbortController;
  failures: number;
  /** The cause of the last failure that was recorded as an event. */
  why?: string;
  /** Set while an attempt runs. */
  attempt?: Promise<unknown>;
}

/**
 * Copies the data of instances that move to this host (`Instance.moves`).
 *
 * 1. This host copies the data in rounds and fetches missing images, while the instances keep running on the source host.
 * 2. The source host stops the instances, and this host copies the remaining changes and compares the result.
 * 3. The source host writes the graph that places the instances here. Until then, the source host's data is
 *    authoritative.
 *
 * A move can be interrupted at any point, and resumes when the service is next reconciled.
 */
export class IncomingMoves {
  readonly #context: DataContext;
  readonly #handler: Pick<MoveHandler, "cancel">;
  readonly #downloads: Pick<MoveDownloads, "fetch">;
  /** The moves to this host that are in progress, by move id. */
  readonly #tasks = new Map<string, Task>();
  /** The removals in progress, by the name of the copy. */
  readonly #removals = new Map<string, Promise<void>>();
  readonly #queue: WorkQueue<string>;
  /** The graphs under which this host had neither copies nor moves. A new move needs a new graph. */
  readonly #checkedGraphs = new WeakSet<object>();

  constructor(
    context: DataContext,
    handler: Pick<MoveHandler, "cancel">,
    downloads: Pick<MoveDownloads, "fetch">,
  ) {
    this.#downloads = downloads;
    this.#context = context;
    this.#handler = handler;
    this.#queue = new WorkQueue(context.clock);
  }

  /** Starts the moves to this host that the service's graph requests, and aborts moves that were cancelled. */
  onServiceChanged(state: ServiceState): void {
    const { host } = this.#context;
    const key = formatServiceRef(state.ref);
    const wanted = state.instances.filter((each) =>
      each.want !== "absent" && each.moves?.to === host && each.host !== host
    );
    for (const [id, task] of this.#tasks) {
      const isWanted = wanted.some(({ moves }) => moves!.id === id);
      if (formatServiceRef(task.state.ref) !== key || isWanted) continue;
      task.cancellation.abort();
      if (task.attempt === undefined) this.#tasks.delete(id);
    }
    void this.#removeCancelledCopies(state).catch((error) => {
      const { what, why } = toProblem(error, "remove the copy of a cancelled move");
      this.#context.logger.log("warning", what, { why });
    });
    for (const instance of wanted) {
      const { id } = instance.moves!;
      if (this.#tasks.has(id)) continue;
      this.#tasks.set(id, { state, instance, cancellation: new AbortController(), failures: 0 });
      this.#queue.add(id);
    }
  }

  /** Returns the services that have an unfinished or leftover copy on this host. */
  async servicesWithCopies(): Promise<ServiceRef[]> {
    return (await this.#listCopies()).map((name) => {
      const [, namespace, service] = name.split(".");
      return { namespace, service };
    });
  }

  controller(): Controller<string> {
    return {
      name: "incoming-moves",
      action: "move an instance here",
      queue: this.#queue,
      concurrency: movesMax,
      isDetached: true,
      reconcile: async (id, shutdown) => {
        const task = this.#tasks.get(id);
        if (task === undefined) return;
        const signal = AbortSignal.any([shutdown, task.cancellation.signal]);
        const isDone = await (task.attempt = this.#attempt(task, signal));
        task.attempt = undefined;
        if (isDone || signal.aborted) this.#tasks.delete(id);
        else return { ms: backoff.delayMs(++task.failures) };
      },
    };
  }

  /** Returns false if the move has to be retried. */
  async #attempt(task: Task, signal: AbortSignal): Promise<boolean> {
    const { state, instance } = task;
    try {
      // Leftovers of an earlier move may be in the same place, or on a disk that is not mounted.
      await this.#removeCancelledCopies(state);
      await this.#move(state, instance, signal);
      return true;
    } catch (error) {
      if (signal.aborted) return true;
      const found = toProblem(error, `move ${instance.id} here`);
      if (permanentCodes.has(found.code)) {
        await this.#discard(state, instance).catch(() => {});
        const why = [found.what, found.why, found.fix].filter(Boolean).join(". ");
        await this.#handler.cancel(state, instance, why).catch((failure) => {
          const { what } = toProblem(failure, "cancel a move");
          this.#context.logger.log("warning", what, { ...state.ref });
        });
        return true;
      }
      const why = found.why ?? found.what;
      if (why !== task.why) {
        await this.#recordStage(state, instance, {
          stage: "waiting",
          why: `${found.what}; ${why}`,
        });
      }
      task.why = why;
      return false;
    }
  }

  async #move(state: ServiceState, instance: Instance, signal: AbortSignal): Promise<void> {
    const { ref } = state;
    const current = await requireService(
      this.#context.store,
      ref,
      this.#context.membership,
      "newest",
    );
    const source = current.instances.find(({ id, moves }) => id === instance.id && moves);
    const { id: move, bytesPerSecond, isThorough } = instance.moves!;
    if (source?.moves?.id !== move) return;
    const peer = await livePeer(this.#context, source.host) ?? fail("AGENT_PEER_UNREACHABLE", {
      what: `Cannot copy the data of ${source.id}`,
      where: { host: source.host, subject: source.id },
      why: `Host "${source.host}", which has the data, is down`,
      fix: "Nothing to do: the move continues when the host returns",
    });
    const { directories } = movedWith(current, source);
    for (const { directory } of directories) await this.#checkDisk(current, directory);
    const copies = directories.map(({ directory }) =>
      copyOf(this.#context, serviceOf(current), { move, directory: directory.id, peer })
    );
    const onProgress = this.#progressReporter(current, source, "copied");
    const onCompared = this.#progressReporter(current, source, "compared");
    const limits = {
      ...(bytesPerSecond !== undefined && { bytesPerSecondMax: bytesPerSecond }),
      onProgress,
    };
    for (const copy of copies) await copy.unplace();
    for (const copy of copies) await copy.check(signal);
    await this.#recordStage(current, source, { stage: "copying" });
    await this.#prepare(ref, move, signal, async () => {
      for (const copy of copies) {
        for (let round = 1; round <= roundsMax; round++) {
          if ((await copy.round(signal, limits)).durationMs < shortRoundMs) break;
        }
      }
    });
    const step = { ref, instance: source.id, move };
    const finished = new AbortController();
    const holdSignal = AbortSignal.any([signal, finished.signal]);
    try {
      const hold = await this.#stop(peer, step, holdSignal);
      void this.#renewHold(peer, step, holdSignal);
      await this.#recordStage(current, source, { stage: "stopped" });
      for (const copy of copies) {
        await copy.round(signal, { ...limits, isLast: true });
        for (let comparison = 1;; comparison++) {
          try {
            await copy.compare(signal, { onProgress: onCompared, isThorough: isThorough === true });
            break;
          } catch (error) {
            const differs = error instanceof ProblemError && error.problem.code === "COPY_DIFFERS";
            if (!differs || comparison === comparisonsMax) throw error;
            await copy.round(signal, { ...limits, isLast: true });
          }
        }
        await copy.place();
      }
      const { generation } = await peer.moveStep({ ...step, step: "finish", hold });
      const { options: { hostName: to }, recorder } = this.#context;
      const data = { move, to, generation: generation ?? 0 };
      await recorder.record({ ref, item: source.id, type: "handed-over", data });
    } catch (error) {
      await peer.moveStep({ ...step, step: "release" }).catch(() => {});
      throw error;
    } finally {
      finished.abort();
    }
  }

  /**
   * Runs the copy rounds and the downloads concurrently. Repeats the rounds after a long wait for a download, because the data has
   * changed since. Repeats the downloads if the graph has changed, because the graph may name another image.
   */
  async #prepare(
    ref: ServiceRef,
    move: string,
    signal: AbortSignal,
    copyRounds: () => Promise<void>,
  ): Promise<void> {
    const { clock, membership, store } = this.#context;
    for (;;) {
      const failed = new AbortController();
      const fetching = this.#downloads.fetch(ref, move, AbortSignal.any([signal, failed.signal]));
      const settled = Promise.allSettled([fetching]);
      await copyRounds().catch(async (error) => {
        failed.abort();
        await settled;
        throw error;
      });
      const copiedMs = clock.monotonicMs();
      const generation = await fetching;
      if (clock.monotonicMs() - copiedMs >= shortRoundMs) await copyRounds();
      const { graph } = await requireService(store, ref, membership, "newest");
      if (graph?.generation === generation) return;
    }
  }

  /** Fails if the disk of a directory is not mounted: a copy below the mount point would be hidden when the disk returns. */
  async #checkDisk(state: ServiceState, { id, vertex }: HeldData["directory"]): Promise<void> {
    const { disks, options } = this.#context;
    const service = serviceOf(state);
    const path = pathOf(service, id, options.paths.data);
    if (isMountedByService(service.clout, vertex, path)) return;
    const disk = await disks.missing(path);
    if (disk === undefined) return;
    fail("COPY_UNMOUNTED", {
      what: `Cannot copy to "${path}"`,
      why: `It is on the file system of "${disk.at}", which is not mounted`,
      fix: "Mount it: the copy then starts automatically",
    });
  }

  /** Asks the source host to stop the instances, and waits until they have stopped. Returns the hold's id. */
  async #stop(peer: PeerHandlers, step: MoveRef, signal: AbortSignal): Promise<string | undefined> {
    for (;;) {
      const { isStopped, hold } = await peer.moveStep({ ...step, step: "stop" });
      if (isStopped) return hold;
      signal.throwIfAborted();
      await this.#context.clock.sleep(stopPollIntervalMs, signal);
    }
  }

  async #renewHold(peer: PeerHandlers, step: MoveRef, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await this.#context.clock.sleep(holdRenewalIntervalMs, signal).catch(() => {});
      if (!signal.aborted) await peer.moveStep({ ...step, step: "stop" }).catch(() => {});
    }
  }

  /** Removes the copies of cancelled moves, including moves that were cancelled while this agent was down. */
  async #removeCancelledCopies(state: ServiceState): Promise<void> {
    const graph = state.graph?.spec;
    if (graph === undefined || this.#checkedGraphs.has(graph)) return;
    const wasIdle = this.#tasks.size === 0;
    const names = await this.#listCopies();
    if (names.length === 0 && wasIdle && this.#tasks.size === 0) this.#checkedGraphs.add(graph);
    for (const name of names) {
      const move = name.slice(0, name.indexOf("."));
      const directory = state.instances.find(({ id }) =>
        name === `${move}.${copySourceId(state.ref, id)}`
      );
      if (directory === undefined || needsMove(state, move)) continue;
      const removal = this.#removals.get(name) ??
        this.#removeCancelledCopy(state, move, directory).finally(() =>
          this.#removals.delete(name)
        );
      this.#removals.set(name, removal);
      await removal;
    }
  }

  /** Lists the copies on this host. Each name is the move id, a dot and the directory's `copySourceId`. */
  #listCopies(): Promise<readonly string[]> {
    const { files, options } = this.#context;
    return files.list(`${options.own}/copies`).catch((error) => {
      if (error instanceof FileError && error.code === "ENOENT") return [];
      throw error;
    });
  }

  async #removeCancelledCopy(
    state: ServiceState,
    move: string,
    directory: Instance,
  ): Promise<void> {
    await this.#tasks.get(move)?.attempt;
    const { membership, own, store } = this.#context;
    if (needsMove(await requireService(store, state.ref, membership, "newest"), move)) return;
    const copy = copyOf(this.#context, serviceOf(state), { move, directory: directory.id });
    // Never delete a directory that a local instance has started on, even if the move was cancelled.
    const { marks = [] } = await own.marks(state.ref).read() ?? {};
    const used = marks.find((each) => each.directory.id === directory.id && !each.leaves);
    if (used) {
      const unmounted = await copy.unmounted();
      const isUsed = used.restored === movedKey(move) || used.inode === unmounted?.inode;
      // Otherwise the copy would be mistaken for the data when its disk returns.
      if (unmounted && !isUsed) {
        await this.#context.setAsideStore.awaitDisk(state.ref, directory.id, unmounted);
      }
      return await copy.forget();
    }
    await copy.unplace();
    await copy.discard();
  }

  /** Removes the copies of a move that has failed permanently. */
  async #discard(state: ServiceState, instance: Instance): Promise<void> {
    const { id: move } = instance.moves!;
    for (const { directory } of movedWith(state, instance).directories) {
      const copy = copyOf(this.#context, serviceOf(state), { move, directory: directory.id });
      await copy.unplace();
      await copy.discard();
    }
  }

  async #recordStage({ ref }: ServiceState, { id, moves }: Instance, at: MoveStage): Promise<void> {
    const { options: { hostName: to }, recorder } = this.#context;
    const data = { move: moves!.id, to, ...at };
    await recorder.record({ ref, item: id, type: "moving", data });
  }

  /** Returns a progress callback that records at most one event per interval. */
  #progressReporter(
    state: ServiceState,
    instance: Instance,
    stage: "copied" | "compared",
  ): (progress: CopyProgress) => void {
    const { clock } = this.#context;
    let reportedMs = clock.monotonicMs();
    return ({ bytes, bytesDone, bytesPerSecond }) => {
      if (clock.monotonicMs() - reportedMs < reportIntervalMs) return;
      reportedMs = clock.monotonicMs();
      void this.#recordStage(state, instance, { stage, bytes, bytesDone, bytesPerSecond });
    };
  }
}

/** Whether the service still waits for a move, or is about to use the move's data. */
function needsMove({ instances }: ServiceState, move: string): boolean {
  return instances.some(({ moves, restores }) => moves?.id === move || restores === movedKey(move));
}
