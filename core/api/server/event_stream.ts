import { toProblems } from "../problems_error.ts";

/** A value with its resume id. An id without a value marks the stream's start position. */
export class WithId<T> {
  constructor(readonly id: string, readonly value?: T) {}
}

/**
 * Streams values as server-sent events with JSON data. Ids count from 1 unless a value has its own.
 *
 * A failure sends a `problem` event. A normal end sends `end`, so that clients can detect a lost connection. The signal
 * for `open` is aborted if the client disconnects or the server closes.
 */
export function eventStream<T>(
  open: (signal: AbortSignal) => AsyncIterable<T>,
  options: {
    readonly doing: string;
    readonly closing: AbortSignal;
  },
): Response {
  const gone = new AbortController();
  const signal = AbortSignal.any([gone.signal, options.closing]);
  let values: AsyncIterator<T> | undefined;
  let count = 0;
  const end = (controller: ReadableStreamDefaultController) => {
    controller.close();
    // Abort to release listeners, which the server's signal would otherwise retain.
    gone.abort();
  };
  const body = new ReadableStream<Uint8Array>({
    start(controller) {
      controller.enqueue(encode(": watching\n\n")); // flush the response headers
    },
    async pull(controller) {
      try {
        values ??= open(signal)[Symbol.asyncIterator]();
        const next = await values.next();
        if (gone.signal.aborted) return;
        if (next.done) {
          // Send no `end` at server shutdown, so that the client reconnects.
          if (!options.closing.aborted) controller.enqueue(encode("event: end\ndata: {}\n\n"));
          return end(controller);
        }
        const { id, value } = next.value instanceof WithId
          ? next.value
          : { id: String(++count), value: next.value };
        // An id without data dispatches no event, but sets the resume position.
        const data = value === undefined ? "" : `data: ${JSON.stringify(value)}\n`;
        controller.enqueue(encode(`id: ${id}\n${data}\n`));
      } catch (error) {
        if (gone.signal.aborted) return;
        if (!options.closing.aborted) {
          const problems = toProblems(error, options.doing);
          controller.enqueue(encode(`event: problem\ndata: ${JSON.stringify({ problems })}\n\n`));
        }
        end(controller);
      }
    },
    async cancel() {
      gone.abort();
      await values?.return?.();
    },
  });
  return new Response(body, {
    headers: { "content-type": "text/event-stream", "cache-control": "no-store" },
  });
}

function encode(text: string): Uint8Array {
  return new TextEncoder().encode(text);
}
