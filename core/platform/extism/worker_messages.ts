/**
 * A message to the worker. Bytes are sent as `ArrayBuffer`s, because `parentPort` would iterate over each element of a
 * typed array.
 */
export type ToWorker =
  | {
    readonly type: "call";
    readonly id: number;
    readonly plugin: string;
    readonly digest: string;
    /** The validated module. Absent if the worker has already compiled it. */
    readonly bytes?: ArrayBuffer;
    /** The exports to call on a new instance, in order. */
    readonly initializers: readonly string[];
    readonly input: ArrayBuffer;
    readonly memoryBytesMax: number;
    readonly outputBytesMax: number;
  }
  | {
    readonly type: "answer";
    readonly hostCall: number;
    /** Absent if the host function failed, which ends the guest's call. */
    readonly output?: ArrayBuffer;
    /** The results of the prefetched calls. A failed prefetch is `undefined`, and does not end the guest's call. */
    readonly ahead: readonly (ArrayBuffer | undefined)[];
  };

/** A message from the worker to the main thread. */
export type FromWorker =
  | { readonly type: "ready" }
  | {
    readonly type: "host";
    readonly id: number;
    readonly hostCall: number;
    /** The calls to serve, in order. The last call's result is returned to the guest. */
    readonly functions: readonly CalledFunction[];
    /** Calls to prefetch; see `ReadAhead`. */
    readonly ahead: readonly CalledFunction[];
  }
  | { readonly type: "log"; readonly id: number; readonly message: string }
  | { readonly type: "done"; readonly id: number; readonly output: Uint8Array }
  | {
    readonly type: "failed";
    readonly id: number;
    readonly kind: GuestFailure;
    readonly message: string;
    /** How much linear memory the guest had when it failed. */
    readonly memoryBytes: number;
    /** The tail of the guest's stderr, where language runtimes print their panic messages. */
    readonly stderr: string;
  };

/** A guest's call of a host function. */
export interface CalledFunction {
  readonly name: string;
  readonly input: Uint8Array;
}

/** The reason why a guest failed to return a result. */
export type GuestFailure = "module" | "trap" | "stack" | "memory" | "output" | "error" | "exit";

/** The worker's `workerData`. */
export interface WorkerStart {
  /**
   * Two 32-bit integers: the id of the running call (0 if none is running), and a counter that distinguishes time
   * slices of the same call.
   */
  readonly running: SharedArrayBuffer;
}
