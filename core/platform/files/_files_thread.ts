/** One worker thread of `IsolatedFiles`. */
import type { FilesAnswer, FilesAnswers, FilesMessage, FilesRequest } from "./files_worker.ts";

/** A worker that is not ready after this long never will be. The limit is generous, for a busy machine. */
const startTimeoutMs = 60_000;

/** The progress value of a batch that the worker has not begun. */
const notBegun = -2;

export interface ThreadEvents {
  readonly onReady: () => void;
  readonly onAnswers: (answers: readonly FilesAnswer[]) => void;
  readonly onFailure: (why: string) => void;
}

export class FilesThread {
  /** Replaced when the thread is set aside to finish a slow operation. */
  events: ThreadEvents;
  readonly #worker: Worker;
  readonly #progress = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  readonly #startTimer: ReturnType<typeof setTimeout>;
  #isReady = false;

  constructor(worker: Worker, events: ThreadEvents) {
    this.events = events;
    this.#worker = worker;
    this.#startTimer = setTimeout(() => this.#fail("its worker did not start"), startTimeoutMs);
    worker.onmessage = ({ data }: MessageEvent<FilesAnswers>) => {
      if (!("ready" in data)) return this.events.onAnswers(data);
      clearTimeout(this.#startTimer);
      worker.postMessage(this.#progress satisfies FilesMessage);
      this.#isReady = true;
      this.events.onReady();
    };
    worker.onerror = (event) => {
      event.preventDefault();
      this.#fail(`its worker failed: ${event.message}`);
    };
  }

  get isReady(): boolean {
    return this.#isReady;
  }

  get hasBegun(): boolean {
    return this.runningIndex !== notBegun;
  }

  /** The index of the request that the worker is running, in the last batch; -1 if the worker has finished. */
  get runningIndex(): number {
    return Atomics.load(this.#progress, 0);
  }

  /** @param prefetch Applies to the last request, so that the stat follows all operations of the batch. */
  send(batch: readonly FilesRequest[], prefetch: string | undefined): void {
    Atomics.store(this.#progress, 0, notBegun);
    const requests = batch.map(({ id, operation, args }, at) =>
      at === batch.length - 1 ? { id, operation, args, prefetch } : { id, operation, args }
    );
    this.#worker.postMessage(requests satisfies FilesMessage);
  }

  /** Releases the worker's locks. A thread that is blocked in the kernel exits only when its call returns. */
  terminate(): void {
    clearTimeout(this.#startTimer);
    this.#worker.onmessage = null;
    this.#worker.terminate();
  }

  #fail(why: string): void {
    this.terminate();
    this.events.onFailure(why);
  }
}
