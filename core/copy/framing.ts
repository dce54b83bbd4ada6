import { type Problem, problem, ProblemError, toProblem } from "../base/mod.ts";
import type { Clock } from "../ports/mod.ts";

/**
 * Response framing of the copy protocol: data frames, then one result value. A connection can break or stall without an
 * error, so the sender marks the end explicitly and sends keepalive frames while it has no data.
 *
 * A frame is a type byte, the payload length (4 bytes, big-endian) and the payload.
 */
const frameTypes = { data: 0, alive: 1, end: 2, problem: 3 } as const;
const headerBytes = 5;

const keepaliveIntervalMs = 10_000;
/** The receiver gives up if no frame arrives for this long. */
const silenceMsMax = 60_000;
/** The sender aborts a response that the receiver has not read for this long. A receiver with a slow disk may pause. */
const unreadMsMax = 5 * 60_000;
/** Size limit for the payload of the final frame. */
const resultBytesMax = 1024 * 1024;

/** Encodes the generator's output as a stream of frames. The signal aborts if the receiver cancels or stops reading. */
export function sendResponse<End>(
  clock: Clock,
  answer: (signal: AbortSignal) => AsyncGenerator<Uint8Array, End>,
): ReadableStream<Uint8Array> {
  const aborter = new AbortController();
  const parts = answer(aborter.signal);
  const end = (why: unknown) => {
    aborter.abort(why);
    parts.return(undefined as never).catch(() => {});
  };
  let pulledAtMs: number | undefined; // set while the receiver is waiting for data
  let sentAtMs = clock.monotonicMs();
  const watch = async (controller: ReadableStreamDefaultController<Uint8Array>) => {
    for (;;) {
      await clock.sleep(keepaliveIntervalMs, aborter.signal);
      const nowMs = clock.monotonicMs();
      if (pulledAtMs !== undefined && nowMs - sentAtMs >= keepaliveIntervalMs) {
        controller.enqueue(encodeFrame("alive"));
        sentAtMs = nowMs;
      } else if (pulledAtMs === undefined && nowMs - sentAtMs >= unreadMsMax) {
        const error = new Error("the receiver canceled the copy");
        controller.error(error);
        end(error);
      }
    }
  };
  return new ReadableStream<Uint8Array>({
    start(controller) {
      controller.enqueue(encodeFrame("alive")); // flushes the HTTP headers immediately
      watch(controller).catch(() => {}); // rejects when the response ends
    },
    async pull(controller) {
      pulledAtMs = clock.monotonicMs();
      try {
        const { done, value } = await parts.next();
        if (aborter.signal.aborted) return;
        if (!done) {
          controller.enqueue(encodeFrame("data", value));
        } else {
          controller.enqueue(encodeFrame("end", encodeJson(value)));
          controller.close();
          aborter.abort();
        }
      } catch (error) {
        if (aborter.signal.aborted) return;
        const found = toProblem(error, "answer another host");
        controller.enqueue(encodeFrame("problem", encodeJson(found)));
        controller.close();
        aborter.abort();
      }
      pulledAtMs = undefined;
      sentAtMs = clock.monotonicMs();
    },
    cancel: end,
  });
}

/**
 * Decodes a framed response: yields the data and returns the result. Throws the sender's problem, or
 * `COPY_INTERRUPTED`.
 */
export async function* receiveResponse<End>(
  clock: Clock,
  stream: ReadableStream<Uint8Array>,
): AsyncGenerator<Uint8Array, End> {
  const reader = new FrameReader(clock, stream);
  try {
    for (;;) {
      const { kind, length } = await reader.head();
      if (kind === frameTypes.data) {
        yield* reader.pass(length);
        continue;
      }
      if (length > resultBytesMax) interrupted("The other host sent invalid data");
      const text = await reader.text(length);
      if (kind === frameTypes.end) return JSON.parse(text) as End;
      if (kind === frameTypes.problem) throw new ProblemError(JSON.parse(text) as Problem);
    }
  } finally {
    reader.close();
  }
}

function encodeFrame(kind: keyof typeof frameTypes, payload?: Uint8Array): Uint8Array {
  const length = payload?.length ?? 0;
  const part = new Uint8Array(headerBytes + length);
  part[0] = frameTypes[kind];
  new DataView(part.buffer).setUint32(1, length);
  if (payload) part.set(payload, headerBytes);
  return part;
}

function encodeJson(value: unknown): Uint8Array {
  return new TextEncoder().encode(JSON.stringify(value ?? null));
}

function interrupted(why: string): never {
  throw new ProblemError(problem("COPY_INTERRUPTED", {
    what: "The copy was interrupted: lost the connection to the other host",
    why,
    fix: "Start the copy again: it continues with the missing files",
  }));
}

/** Reads frames from a stream, and fails if the stream stalls. */
class FrameReader {
  readonly #clock: Clock;
  readonly #reader: ReadableStreamDefaultReader<Uint8Array>;
  readonly #closed = new AbortController();
  #chunk = new Uint8Array();
  #waitingSinceMs: number | undefined;
  #isSilent = false;

  constructor(clock: Clock, stream: ReadableStream<Uint8Array>) {
    this.#clock = clock;
    this.#reader = stream.getReader();
    this.#watch().catch(() => {}); // rejects when the reader is closed
  }

  async head(): Promise<{ readonly kind: number; readonly length: number }> {
    const bytes = await this.#take(headerBytes);
    return { kind: bytes[0], length: new DataView(bytes.buffer, bytes.byteOffset).getUint32(1) };
  }

  async text(length: number): Promise<string> {
    return new TextDecoder().decode(await this.#take(length));
  }

  /** Yields the next `length` bytes as they arrive. */
  async *pass(length: number): AsyncGenerator<Uint8Array> {
    for (let left = length; left > 0;) {
      if (this.#chunk.length === 0) await this.#read();
      const bytes = this.#chunk.subarray(0, left);
      this.#chunk = this.#chunk.subarray(bytes.length);
      left -= bytes.length;
      yield bytes;
    }
  }

  close(): void {
    this.#closed.abort();
    this.#reader.cancel().catch(() => {});
  }

  async #take(length: number): Promise<Uint8Array> {
    const taken = new Uint8Array(length);
    let at = 0;
    for await (const bytes of this.pass(length)) {
      taken.set(bytes, at);
      at += bytes.length;
    }
    return taken;
  }

  async #read(): Promise<void> {
    this.#waitingSinceMs = this.#clock.monotonicMs();
    const next = await this.#reader.read().catch((error) => {
      const problem = error instanceof ProblemError ? error.problem : undefined;
      if (problem !== undefined && problem.code !== "API_CONNECTION_LOST") throw error;
      return interrupted(
        problem ? "The agent on the other host is not responding" : String(error?.message),
      );
    });
    this.#waitingSinceMs = undefined;
    if (this.#isSilent) {
      interrupted(`The other host sent nothing for ${silenceMsMax / 1_000} seconds`);
    }
    if (next.done) interrupted("The response from the other host is incomplete");
    this.#chunk = next.value as Uint8Array<ArrayBuffer>;
  }

  async #watch(): Promise<void> {
    for (;;) {
      await this.#clock.sleep(keepaliveIntervalMs, this.#closed.signal);
      const sinceMs = this.#waitingSinceMs;
      if (sinceMs === undefined || this.#clock.monotonicMs() - sinceMs < silenceMsMax) continue;
      this.#isSilent = true;
      await this.#reader.cancel();
      return;
    }
  }
}
