import { Worker } from "node:worker_threads";
import { type Problem, problem, ProblemError } from "../../base/mod.ts";
import type { HostFunction, PluginCallLimits } from "../../ports/mod.ts";
import type { GuardedModule } from "./guard_module.ts";
import type { FromWorker, ToWorker, WorkerStart } from "./worker_messages.ts";

/** A plugin call to run on a worker thread. */
export interface ThreadCall {
  readonly plugin: string;
  readonly digest: string;
  readonly module: GuardedModule;
  readonly input: Uint8Array;
  readonly host: HostFunction;
  readonly limits: PluginCallLimits;
}

/** The delay before the watchdog first checks whether a guest is running. Short calls finish earlier. */
const firstCheckMs = 20;

/** The watchdog's interval while another guest is running or the thread is still starting. */
const idleCheckMs = 50;

/** After this many checks (one minute) in which the guest has not run, the thread is considered hung. */
const idleChecksMax = 1_200;

interface PendingCall extends ThreadCall {
  readonly id: number;
  readonly resolve: (output: Uint8Array) => void;
  readonly reject: (error: Error) => void;
  /** The guest's remaining execution time. Time spent waiting for the host or for the thread is not counted. */
  remainingMs: number;
  /** When the guest was started or resumed, on the monotonic clock. Absent while the host serves one of its calls. */
  resumedAtMs?: number;
  /** The time slice in which the watchdog saw the guest running, and when it first saw that slice. */
  seen?: { readonly turn: number; readonly sinceMs: number };
  idleChecks: number;
  timer?: ReturnType<typeof setTimeout>;
  /** Set if the caller's promise is already settled, and only the guest's exit is still awaited. */
  isSettled: boolean;
}

/**
 * The main thread's handle to a worker thread that runs guests.
 *
 * A watchdog polls which guest is running, because a guest in a busy loop cannot send messages. If a guest exceeds its
 * deadline, the thread is terminated, which is the only way to interrupt WebAssembly. The thread's other calls then
 * fail with `PLUGIN_WORKER`.
 */
export class PluginThread {
  readonly #worker: Worker;
  readonly #running: Int32Array;
  readonly #calls = new Map<number, PendingCall>();
  readonly #digests = new Set<string>();
  readonly #onEnd: (thread: PluginThread) => void;
  #lastId = 0;
  #isEnded = false;
  #ending: Promise<unknown> = Promise.resolve();

  constructor(script: URL, onEnd: (thread: PluginThread) => void) {
    const running = new SharedArrayBuffer(8);
    this.#running = new Int32Array(running);
    this.#onEnd = onEnd;
    this.#worker = new Worker(script, { workerData: { running } satisfies WorkerStart });
    this.#worker.on("message", (message: FromWorker) => this.#receive(message));
    this.#worker.on("error", (error: unknown) => this.end(workerFailure(String(error))));
    this.#worker.on("exit", () => this.end(workerFailure("The worker ended unexpectedly")));
  }

  get calls(): number {
    return this.#calls.size;
  }

  /** The number of calls that need the thread now, because they are not waiting for the host. */
  get activeCalls(): number {
    return [...this.#calls.values()].filter(({ resumedAtMs }) => resumedAtMs !== undefined).length;
  }

  /** The number of compiled modules that the worker has cached. The worker never evicts any. */
  get modules(): number {
    return this.#digests.size;
  }

  call(call: ThreadCall): Promise<Uint8Array> {
    return new Promise((resolve, reject) => {
      const id = ++this.#lastId;
      const remainingMs = call.limits.deadlineMs;
      const pending = {
        ...call,
        id,
        resolve,
        reject,
        remainingMs,
        idleChecks: 0,
        isSettled: false,
      };
      this.#calls.set(id, pending);
      this.#startTime(pending);
      const isKnown = this.#digests.has(call.digest);
      this.#digests.add(call.digest);
      this.#send({
        type: "call",
        id,
        plugin: call.plugin,
        digest: call.digest,
        bytes: isKnown ? undefined : bufferOf(call.module.bytes),
        initializers: call.module.initializers,
        input: bufferOf(call.input),
        memoryBytesMax: call.limits.memoryBytesMax,
        outputBytesMax: call.limits.outputBytesMax,
      });
    });
  }

  /** Terminates the thread. Each pending call fails with the problem that `why` returns for it. */
  end(why: (call: ThreadCall) => Problem): Promise<unknown> {
    if (this.#isEnded) return this.#ending;
    this.#isEnded = true;
    for (const call of this.#calls.values()) {
      clearTimeout(call.timer);
      if (!call.isSettled) call.reject(new ProblemError(why(call)));
    }
    this.#calls.clear();
    this.#onEnd(this);
    this.#ending = this.#worker.terminate();
    return this.#ending;
  }

  #receive(message: FromWorker): void {
    if (message.type === "ready") return;
    const call = this.#calls.get(message.id);
    if (!call) return;
    if (message.type === "log") {
      const text = JSON.stringify({ level: "debug", message: message.message });
      call.host("log", new TextEncoder().encode(text)).catch((error) => this.#fail(call, error));
      return;
    }
    if (message.type === "host") {
      this.#stopTime(call);
      if (call.remainingMs <= 0) return this.#stop(call);
      void this.#serve(call, message);
      return;
    }
    this.#calls.delete(message.id);
    clearTimeout(call.timer);
    if (call.isSettled) return;
    if (message.type === "done") call.resolve(message.output);
    else call.reject(new ProblemError(guestProblem(call, message)));
  }

  async #serve(
    call: PendingCall,
    { hostCall, functions, ahead: asked }: Extract<FromWorker, { type: "host" }>,
  ): Promise<void> {
    let output: Uint8Array | undefined;
    let ahead: readonly (ArrayBuffer | undefined)[] = [];
    if (!call.isSettled) {
      try {
        for (const { name, input } of functions) output = await call.host(name, input);
        ahead = await Promise.all(
          asked.map(({ name, input }) => call.host(name, input).then(bufferOf, () => undefined)),
        );
      } catch (error) {
        output = undefined;
        this.#fail(call, error);
      }
    }
    if (this.#isEnded || !this.#calls.has(call.id)) return;
    this.#startTime(call);
    this.#send({ type: "answer", hostCall, output: output && bufferOf(output), ahead });
  }

  /** Rejects the caller's promise. The watchdog keeps monitoring the guest until it exits. */
  #fail(call: PendingCall, error: unknown): void {
    call.isSettled = true;
    call.reject(error as Error);
  }

  #startTime(call: PendingCall): void {
    call.resumedAtMs = performance.now();
    call.seen = undefined;
    call.idleChecks = 0;
    this.#scheduleCheck(call, Math.min(firstCheckMs, call.remainingMs));
  }

  #stopTime(call: PendingCall): void {
    clearTimeout(call.timer);
    if (call.resumedAtMs === undefined) return;
    const nowMs = performance.now();
    // If the watchdog never saw the guest running, the guest ran for at most `firstCheckMs`.
    call.remainingMs -= call.seen
      ? nowMs - call.seen.sinceMs
      : Math.min(nowMs - call.resumedAtMs, firstCheckMs);
    call.resumedAtMs = undefined;
  }

  #scheduleCheck(call: PendingCall, afterMs: number): void {
    clearTimeout(call.timer);
    call.timer = setTimeout(() => this.#checkDeadline(call), afterMs);
  }

  /** The watchdog: checks whether the guest is running, and stops the guest if it has used up its time. */
  #checkDeadline(call: PendingCall): void {
    const [id, turn] = [Atomics.load(this.#running, 0), Atomics.load(this.#running, 1)];
    if (id !== call.id) {
      call.seen = undefined;
      if (call.idleChecks++ < idleChecksMax) return this.#scheduleCheck(call, idleCheckMs);
      void this.end(workerFailure("The plugin's worker thread was unavailable for a minute"));
      return;
    }
    const nowMs = performance.now();
    if (call.seen?.turn !== turn) call.seen = { turn, sinceMs: nowMs };
    const leftMs = call.remainingMs - (nowMs - call.seen.sinceMs);
    if (leftMs <= 0) this.#stop(call);
    else this.#scheduleCheck(call, leftMs);
  }

  /** Terminates the thread because this guest timed out. The errors of the thread's other calls name this guest. */
  #stop(call: PendingCall): void {
    void this.end((each) => each === call ? deadlineProblem(each) : victimProblem(each, call));
  }

  #send(message: ToWorker): void {
    this.#worker.postMessage(message);
  }
}

/** Returns an `ArrayBuffer` with exactly these bytes, copying them if the array is a partial view. */
function bufferOf(bytes: Uint8Array): ArrayBuffer {
  const { buffer, byteLength } = bytes;
  return buffer instanceof ArrayBuffer && buffer.byteLength === byteLength
    ? buffer
    : new Uint8Array(bytes).buffer;
}

function guestProblem(
  call: ThreadCall,
  failure: Extract<FromWorker, { type: "failed" }>,
): Problem {
  const what = `Plugin "${call.plugin}" stopped without an answer`;
  const where = { subject: `plugin ${call.plugin}` };
  const { memoryBytesMax } = call.limits;
  const stderrNote = failure.stderr.trim() && `. It wrote: ${failure.stderr.trim()}`;
  const memory = `${failure.memoryBytes} of at most ${memoryBytesMax} bytes of memory`;
  switch (failure.kind) {
    case "module":
      return problem("PLUGIN_MODULE", {
        what: `Cannot load plugin "${call.plugin}"`,
        where,
        why: `Its code cannot be compiled: ${failure.message}`,
        fix: "Build the plugin again",
      });
    case "memory":
    case "trap":
      return problem(failure.memoryBytes * 2 > memoryBytesMax ? "PLUGIN_LIMIT" : "PLUGIN_FAILED", {
        what,
        where,
        why: `It trapped (${failure.message}) while it had ${memory}${stderrNote}`,
        fix: failure.memoryBytes * 2 > memoryBytesMax
          ? "Raise limits.memory in its manifest, or change it to use less memory"
          : "Report it to the author of the plugin",
      });
    case "stack":
      return problem("PLUGIN_LIMIT", {
        what,
        where,
        why: "Its calls are nested too deeply: the stack is full",
        fix: "Report it to the author of the plugin",
      });
    case "output":
      return problem("PLUGIN_LIMIT", {
        what: `Plugin "${call.plugin}" returned a response that is too large`,
        where,
        why: `I${failure.message.slice(1)}`,
        fix: "Pass fewer items to the plugin at once, or change the plugin to return less data",
      });
    default:
      return problem("PLUGIN_FAILED", {
        what,
        where,
        why: `${failure.message}${stderrNote}`,
        fix: "Report it to the author of the plugin",
      });
  }
}

function deadlineProblem(call: ThreadCall): Problem {
  return problem("PLUGIN_DEADLINE", {
    what: `Plugin "${call.plugin}" did not answer in time`,
    where: { subject: `plugin ${call.plugin}` },
    why: `It was stopped after its time limit of ${call.limits.deadlineMs} ms`,
    fix: "Raise limits.deadline in its manifest, or report it to the author of the plugin",
  });
}

function victimProblem(call: ThreadCall, culprit: ThreadCall): Problem {
  return problem("PLUGIN_WORKER", {
    what: `Plugin "${call.plugin}" was stopped before it could answer`,
    where: { subject: `plugin ${call.plugin}` },
    why: `Plugin "${culprit.plugin}" had to be stopped, and both ran on one thread`,
    fix: "Try again",
  });
}

/** Builds the problem for calls whose thread ended for a reason that no guest caused. */
export function workerFailure(why: string): (call: ThreadCall) => Problem {
  return (call) =>
    problem("PLUGIN_WORKER", {
      what: `Plugin "${call.plugin}" was stopped before it could answer`,
      where: { subject: `plugin ${call.plugin}` },
      why,
      fix: "Try again",
    });
}
