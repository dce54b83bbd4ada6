/**
 * Files and locks on a mount that may hang. A worker thread runs the operations, one change or one batch of reads at a time.
 *
 * 1. If an operation is slow, it keeps its worker, and a new worker serves the queue. So one slow file delays no other file.
 * 2. Operations on the same path wait for the slow operation, so that they cannot overtake it.
 * 3. The number of blocked workers is limited. Recalls can take only some of them, and the last is reserved for the heartbeat.
 * 4. An operation fails with `ETIMEDOUT` when it, or the operation that it waits for, passes the deadline. An operation that was
 *    already running may still happen later. One that was waiting never does.
 * 5. An operation on a lost server never returns. If its mount is replaced, the operation no longer blocks others.
 */
import {
  FileError,
  type FileErrorCode,
  type FileInfo,
  type Files,
  type HeldLock,
  type Locks,
} from "../../ports/mod.ts";
import { pathOf } from "./file_errors.ts";
import { FilesThread } from "./_files_thread.ts";
import { mountIdOf } from "./_mount_id.ts";
import type { FilesAnswer, FilesRequest } from "./files_worker.ts";

export interface IsolatedFilesOptions {
  /** How long one operation may take; 10 s by default. */
  readonly deadlineMs?: number;
  /** Creates the worker that runs `files_worker.ts`. A bundle has its own copy of that file. */
  readonly startWorker?: () => Worker;
}

interface Call extends FilesRequest {
  readonly paths: readonly string[];
  readonly resolve: (value: unknown) => void;
  readonly reject: (error: FileError) => void;
}

interface SlowCall {
  readonly call: Call;
  readonly thread: FilesThread;
  readonly timer: ReturnType<typeof setTimeout>;
  readonly mountId: string | undefined;
  isOverdue: boolean;
}

interface Prefetched {
  readonly path: string;
  readonly expiresMs: number;
  readonly info: FileInfo;
}

type Operation = FilesRequest["operation"];

const deadlineMsDefault = 10_000;

/** After this long, an operation counts as slow and no longer blocks the queue. */
const slowMs = 500;

/** A blocked worker takes about 12 MB until the kernel releases it. */
const blockedMax = 6;
const blockedRecallsMax = 3;

/** Concurrent reads go to the worker together, because a message costs more than a read. */
const batchMax = 128;
const reads: ReadonlySet<Operation> = new Set(["list", "stat", "readText", "readBytes"]);

/** The operations that write the heartbeat. They go to the front of the queue. */
const urgent: ReadonlySet<Operation> = new Set(["overwrite", "replace"]);

/** A prefetched stat is used only if its batch was sent this recently, so a paused process does not act on an old result. */
const prefetchAgeMsMax = 100;

/** A worker that is blocked in the kernel outlives `close()`. Only `Deno.exit()` ends such a process. */
export class IsolatedFiles {
  readonly files: Files;
  readonly locks: Locks;
  readonly #deadlineMs: number;
  readonly #startWorker: () => Worker;
  readonly #slow = new Set<SlowCall>();
  #queue: Call[] = [];
  #thread: FilesThread | undefined;
  /** The calls that `#thread` is running. */
  #batch: readonly Call[] = [];
  #slowTimer: ReturnType<typeof setTimeout> | undefined;
  #prefetchPath: string | undefined;
  /** The prefetch that was requested with `#batch`. */
  #prefetching: Omit<Prefetched, "info"> | undefined;
  /** The stat of `#prefetchPath`, if the stat ran after the last completed operation. */
  #prefetched: Prefetched | undefined;
  #lastId = 0;
  #isClosed = false;

  constructor(options: IsolatedFilesOptions = {}) {
    this.#deadlineMs = options.deadlineMs ?? deadlineMsDefault;
    this.#startWorker = options.startWorker ?? startFilesWorker;
    this.files = {
      ...remoteFiles((operation, args) => this.#call(operation, args)),
      stat: (path) => this.#stat(path),
      prefetchStat: (path) => void (this.#prefetchPath = path),
    };
    this.locks = { tryLock: (path) => this.#tryLock(path) };
  }

  /** Terminates the workers. Pending operations fail. */
  close(): void {
    this.#isClosed = true;
    this.#thread?.terminate();
    for (const { call, thread, timer } of this.#slow) {
      clearTimeout(timer);
      thread.terminate();
      call.reject(timedOut(call, "the files were closed"));
    }
    this.#slow.clear();
    this.#failAll("the files were closed");
  }

  #stat(path: string): Promise<FileInfo | undefined> {
    const found = this.#prefetched;
    return found?.path === path && performance.now() < found.expiresMs && !this.#isClosed
      ? Promise.resolve(found.info)
      : this.#call("stat", [path]) as Promise<FileInfo | undefined>;
  }

  async #tryLock(path: string): Promise<HeldLock | undefined> {
    const lock = await this.#call("tryLock", [path]);
    if (lock === undefined) return undefined;
    const thread = this.#thread;
    return {
      release: async () => {
        // A worker that was replaced releases its locks when it is terminated.
        if (thread && this.#thread === thread) await this.#call("release", [lock]);
      },
    };
  }

  #call(operation: Operation, args: readonly unknown[]): Promise<unknown> {
    return new Promise((resolve, reject) => {
      const hasTarget = operation === "rename" || operation === "link";
      const paths = hasTarget ? args as string[] : [pathOf(args)];
      const call: Call = { id: ++this.#lastId, operation, args, paths, resolve, reject };
      if (this.#isClosed) return reject(timedOut(call, "the files were closed"));
      if (urgent.has(operation)) this.#queue.unshift(call);
      else this.#queue.push(call);
      if (this.#blockersOf(call).length > 0) this.#abandonUnmounted();
      // Concurrent reads are requested in the same turn, and share a batch.
      queueMicrotask(() => this.#dispatch());
    });
  }

  #abandonUnmounted(): void {
    for (const slow of this.#slow) {
      if (!slow.isOverdue || slow.mountId === mountIdOf(slow.call.paths[0])) continue;
      slow.thread.terminate();
      this.#slow.delete(slow);
    }
  }

  #dispatch(): void {
    if (this.#batch.length > 0) return;
    const batch = this.#takeBatch();
    if (batch.length === 0) return;
    this.#batch = batch;
    this.#thread ??= new FilesThread(this.#startWorker(), {
      onReady: () => this.#send(),
      onAnswers: (answers) => this.#receive(answers),
      onFailure: (why) => this.#failAll(why),
    });
    if (this.#thread.isReady) this.#send();
  }

  /** Removes the next change, or the next reads, from the queue. Fails the calls that wait for an overdue call. */
  #takeBatch(): Call[] {
    const batch: Call[] = [];
    const waiting: Call[] = [];
    let taken = 0;
    for (const call of this.#queue) {
      const blockers = this.#blockersOf(call);
      const fits = batch.length === 0 ||
        batch.length < batchMax && reads.has(batch[0].operation) && reads.has(call.operation);
      if (blockers.length === 0 && !fits) break;
      taken++;
      if (blockers.length === 0) batch.push(call);
      else if (blockers.some(({ isOverdue }) => !isOverdue)) waiting.push(call);
      else call.reject(timedOut(call, "an earlier operation has not returned"));
    }
    this.#queue = waiting.concat(this.#queue.slice(taken));
    return batch;
  }

  /** Returns the slow calls that prevent a call from starting. */
  #blockersOf({ operation, paths }: Call): readonly SlowCall[] {
    if (this.#slow.size === 0) return [];
    const all = [...this.#slow];
    // A recall changes nothing, so reads of its file may overtake it.
    const onPath = all.filter(({ call }) =>
      call.paths.some((path) => paths.includes(path)) &&
      (call.operation !== "recall" || !reads.has(operation) && operation !== "readPart")
    );
    if (onPath.length > 0) return onPath;
    const recalls = all.filter(({ call }) => call.operation === "recall");
    if (operation === "recall" && recalls.length >= blockedRecallsMax) return recalls;
    return all.length >= blockedMax + (urgent.has(operation) ? 1 : 0) ? all : [];
  }

  #send(): void {
    this.#watchBatch(this.#deadlineMs - slowMs);
    // If the prefetched file hangs, it would block one worker after another.
    const path = this.#slow.size === 0 ? this.#prefetchPath : undefined;
    this.#prefetching = path === undefined
      ? undefined
      : { path, expiresMs: performance.now() + prefetchAgeMsMax };
    this.#thread!.send(this.#batch, path);
  }

  /** A worker that has not begun its batch only lacks CPU time, and starting another worker would take more. */
  #watchBatch(leftMs: number): void {
    this.#slowTimer = setTimeout(() => {
      if (this.#thread!.hasBegun || leftMs < slowMs) this.#leaveSlowCall(leftMs);
      else this.#watchBatch(leftMs - slowMs);
    }, slowMs);
  }

  /** The worker may answer only the first calls of a batch. */
  #receive(answers: readonly FilesAnswer[]): void {
    clearTimeout(this.#slowTimer);
    const batch = this.#batch;
    this.#batch = [];
    const info = answers.at(-1)?.prefetched;
    this.#prefetched = info && { ...this.#prefetching!, info };
    this.#queue.unshift(...batch.slice(answers.length));
    answers.forEach((answer, index) => settle(batch[index], answer));
    this.#dispatch();
  }

  /** Sets the worker aside to finish its slow call. The next worker repeats the other reads of the batch. */
  #leaveSlowCall(leftMs: number): void {
    const thread = this.#thread!;
    const call = this.#batch[thread.hasBegun ? thread.runningIndex : 0];
    if (call === undefined) return; // The main thread was busy, and the answer is on its way.
    const timer = setTimeout(() => {
      slow.isOverdue = true;
      call.reject(timedOut(call, `no answer within ${this.#deadlineMs} ms`));
      this.#dispatch();
    }, leftMs);
    const slow: SlowCall = {
      call,
      thread,
      timer,
      mountId: mountIdOf(call.paths[0]),
      isOverdue: false,
    };
    const finish = (answer: FilesAnswer | undefined): void => {
      clearTimeout(timer);
      thread.terminate();
      this.#slow.delete(slow);
      this.#prefetched = undefined;
      if (answer) settle(call, answer);
      else call.reject(timedOut(call, "its worker failed"));
      this.#dispatch();
    };
    thread.events = {
      onReady: () => {},
      onAnswers: (answers) => finish(answers.find(({ id }) => id === call.id)),
      onFailure: () => finish(undefined),
    };
    this.#slow.add(slow);
    this.#queue.unshift(...this.#batch.filter((each) => each !== call));
    this.#batch = [];
    this.#thread = undefined;
    this.#dispatch();
  }

  #failAll(why: string): void {
    clearTimeout(this.#slowTimer);
    const failed = [...this.#batch, ...this.#queue];
    this.#thread = undefined;
    this.#batch = [];
    this.#queue = [];
    for (const call of failed) call.reject(timedOut(call, why));
  }
}

function startFilesWorker(): Worker {
  return new Worker(new URL("./files_worker.ts", import.meta.url), { type: "module" });
}

function settle(request: Call, answer: FilesAnswer): void {
  if ("value" in answer) request.resolve(answer.value);
  else request.reject(rebuildError(answer.error));
}

function timedOut(request: FilesRequest, why: string): FileError {
  return new FileError("ETIMEDOUT", request.operation, pathOf(request.args), why);
}

function rebuildError(
  error: { code: FileErrorCode; operation: string; path: string; detail: string },
): FileError {
  return new FileError(error.code, error.operation, error.path, error.detail || undefined);
}

type Invoke = (operation: Operation, args: readonly unknown[]) => Promise<unknown>;

function remoteFiles(call: Invoke): Omit<Files, "stat"> {
  return {
    readText: (...args) => call("readText", args) as Promise<string>,
    readBytes: (...args) => call("readBytes", args) as Promise<Uint8Array>,
    readPart: (...args) => call("readPart", args) as Promise<Uint8Array>,
    writeNew: (...args) => call("writeNew", args) as Promise<void>,
    append: (...args) => call("append", args) as Promise<void>,
    link: (...args) => call("link", args) as Promise<void>,
    rename: (...args) => call("rename", args) as Promise<void>,
    replace: (...args) => call("replace", args) as Promise<void>,
    overwrite: (...args) => call("overwrite", args) as Promise<void>,
    recall: (...args) => call("recall", args) as Promise<void>,
    remove: (...args) => call("remove", args) as Promise<void>,
    makeDirectory: (...args) => call("makeDirectory", args) as Promise<void>,
    removeDirectory: (...args) => call("removeDirectory", args) as Promise<void>,
    list: (...args) => call("list", args) as Promise<string[]>,
    statMany: (...args) => call("statMany", args) as Promise<Float64Array>,
    realPath: (...args) => call("realPath", args) as Promise<string>,
    setMode: (...args) => call("setMode", args) as Promise<void>,
    setOwner: (...args) => call("setOwner", args) as Promise<void>,
    syncDirectory: (...args) => call("syncDirectory", args) as Promise<void>,
  };
}
