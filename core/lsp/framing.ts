import type { Message } from "./protocol.ts";

/** The maximum message size: large enough for the longest supported document, including JSON escapes. */
const messageBytesMax = 128 * 1024 * 1024;
const headerBytesMax = 8 * 1024;

/**
 * Thrown if the input violates LSP framing. The error is fatal, because the start of the next message cannot be found.
 */
export class FramingError extends Error {}

/**
 * Splits a stream into messages by their `Content-Length` headers. Yields `undefined` for a message that is not a JSON
 * object.
 */
export async function* readMessages(
  stream: AsyncIterable<Uint8Array>,
): AsyncGenerator<Message | undefined> {
  const buffer = new Buffer();
  let length: number | undefined;
  for await (const chunk of stream) {
    buffer.add(chunk);
    for (;;) {
      if (length === undefined) {
        const header = buffer.takeHeader();
        if (header === undefined) break;
        length = lengthIn(header);
      }
      const body = buffer.take(length);
      if (!body) break;
      length = undefined;
      yield parse(body);
    }
  }
}

function lengthIn(header: string): number {
  const length = Number(/^content-length:[ \t]*(\d+)[ \t]*$/im.exec(header)?.[1]);
  if (length <= messageBytesMax) return length;
  throw new FramingError(
    Number.isNaN(length)
      ? "A message begins without Content-Length"
      : `A message has ${length} bytes, more than ${messageBytesMax}`,
  );
}

function parse(body: Uint8Array): Message | undefined {
  try {
    const message = JSON.parse(new TextDecoder().decode(body));
    return typeof message === "object" && message !== null ? message : undefined;
  } catch {
    return undefined;
  }
}

/** Encodes a JSON-RPC message with its `Content-Length` header. */
export function encodeMessage(message: object): Uint8Array {
  const body = new TextEncoder().encode(JSON.stringify({ jsonrpc: "2.0", ...message }));
  const header = new TextEncoder().encode(`Content-Length: ${body.length}\r\n\r\n`);
  const bytes = new Uint8Array(header.length + body.length);
  bytes.set(header);
  bytes.set(body, header.length);
  return bytes;
}

/** A buffer of received bytes. Chunks are concatenated only when enough bytes have arrived. */
class Buffer {
  #chunks: Uint8Array[] = [];
  #length = 0;

  add(chunk: Uint8Array): void {
    this.#chunks.push(chunk);
    this.#length += chunk.length;
  }

  take(length: number): Uint8Array | undefined {
    if (this.#length < length) return undefined;
    const all = this.#joined();
    this.#keep(all.subarray(length));
    return all.subarray(0, length);
  }

  /** Removes and returns the header, which ends with an empty line. Returns `undefined` if the header is incomplete. */
  takeHeader(): string | undefined {
    const all = this.#joined();
    const text = new TextDecoder("latin1").decode(all.subarray(0, headerBytesMax));
    const end = text.indexOf("\r\n\r\n");
    if (end < 0) {
      if (all.length < headerBytesMax) return undefined;
      throw new FramingError("A message begins without a header");
    }
    this.#keep(all.subarray(end + 4));
    return text.slice(0, end);
  }

  #joined(): Uint8Array {
    if (this.#chunks.length === 1) return this.#chunks[0];
    const all = new Uint8Array(this.#length);
    let at = 0;
    for (const chunk of this.#chunks) {
      all.set(chunk, at);
      at += chunk.length;
    }
    this.#chunks = [all];
    return all;
  }

  #keep(rest: Uint8Array): void {
    this.#chunks = [rest];
    this.#length = rest.length;
  }
}
