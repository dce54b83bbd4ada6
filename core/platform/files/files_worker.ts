/**
 * The worker thread of `IsolatedFiles`. It receives batches of operations, runs them synchronously in order, and sends
 * one reply per batch.
 */
import { FileError, type FileInfo } from "../../ports/mod.ts";
import { batchBudgetMs, type FileOperation, runFileOperation } from "./_sync_files.ts";
import { tryLockSync } from "./_sync_locks.ts";

/** One operation for the worker. */
export interface FilesRequest {
  readonly id: number;
  readonly operation: FileOperation | "tryLock" | "release";
  readonly args: readonly unknown[];
  /** A path to stat after this request, if the batch has created a file or found nothing. See `Files.prefetchStat`. */
  readonly prefetch?: string;
}

/**
 * The first message is shared memory, and each later message is a batch. Before each request, the worker stores the request's
 * index in the shared memory; at the end of the batch, -1.
 */
export type FilesMessage = Int32Array | readonly FilesRequest[];

/**
 * The worker first sends `ready`, and then the results of each batch, in order. If a batch is slow or its results are
 * large, the worker runs only the first requests, but always at least one.
 */
export type FilesAnswers = { readonly ready: true } | readonly FilesAnswer[];

export type FilesAnswer =
  | { readonly id: number; readonly value: unknown; readonly prefetched?: FileInfo }
  | {
    readonly id: number;
    readonly prefetched?: FileInfo;
    readonly error: {
      readonly code: FileError["code"];
      readonly operation: string;
      readonly path: string;
      readonly detail: string;
    };
  };

/** The worker ends a batch early once the files that it has read reach this total size. */
const answerBytesMax = 4 * 1_024 * 1_024;

const creations: ReadonlySet<FilesRequest["operation"]> = new Set([
  "writeNew",
  "append",
  "tryLock",
]);

const heldLocks = new Map<number, () => void>();

let progress: Int32Array;

function answerBatch(requests: readonly FilesRequest[]): readonly FilesAnswer[] {
  const answers: FilesAnswer[] = [];
  const endMs = performance.now() + batchBudgetMs;
  let bytes = 0;
  let needsPrefetch = false;
  for (const request of requests) {
    Atomics.store(progress, 0, answers.length);
    const done = answer(request);
    needsPrefetch ||= creations.has(request.operation) || foundNothing(request, done);
    const prefetched = needsPrefetch && request.prefetch && statQuietly(request.prefetch);
    answers.push(prefetched ? { ...done, prefetched } : done);
    const value = "value" in done && done.value;
    if (typeof value === "string" || value instanceof Uint8Array) bytes += value.length;
    if (bytes >= answerBytesMax || performance.now() >= endMs) break;
  }
  Atomics.store(progress, 0, -1);
  return answers;
}

function foundNothing({ operation }: FilesRequest, done: FilesAnswer): boolean {
  if ("error" in done) return done.error.code === "ENOENT";
  return operation === "list"
    ? (done.value as string[]).length === 0
    : operation === "stat" && done.value === undefined;
}

/** If the stat fails, the caller's own stat reports the error. */
function statQuietly(path: string): FileInfo | undefined {
  const done = answer({ id: 0, operation: "stat", args: [path] });
  return "value" in done ? done.value as FileInfo | undefined : undefined;
}

function answer({ id, operation, args }: FilesRequest): FilesAnswer {
  try {
    return { id, value: run({ id, operation, args }) };
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    const { code, path, message } = error;
    const detail = message.slice(`${code}: ${error.operation} "${path}": `.length);
    return { id, error: { code, operation: error.operation, path, detail } };
  }
}

function run({ id, operation, args }: FilesRequest): unknown {
  if (operation === "tryLock") return takeLock(id, args[0] as string);
  if (operation === "release") return releaseLock(args[0] as number);
  return runFileOperation(operation, args);
}

/** The request's id identifies the lock, so that a release which reaches a later worker cannot release another lock. */
function takeLock(id: number, path: string): number | undefined {
  const release = tryLockSync(path);
  if (!release) return undefined;
  heldLocks.set(id, release);
  return id;
}

function releaseLock(lock: number): void {
  heldLocks.get(lock)?.();
  heldLocks.delete(lock);
}

const scope = self as unknown as {
  onmessage: ((event: MessageEvent<FilesMessage>) => void) | null;
  postMessage(message: FilesAnswers, transfer?: readonly ArrayBufferLike[]): void;
};
scope.onmessage = ({ data }) => {
  if (data instanceof Int32Array) return void (progress = data);
  const answers = answerBatch(data);
  const buffers = answers.flatMap((each) =>
    "value" in each && each.value instanceof Uint8Array ? [each.value.buffer] : []
  );
  // The runtime has a fast path for messages without a transfer list.
  if (buffers.length === 0) scope.postMessage(answers);
  else scope.postMessage(answers, buffers);
};
// Missing files are routine, and no stack trace leaves this thread.
Error.stackTraceLimit = 0;
scope.postMessage({ ready: true });
