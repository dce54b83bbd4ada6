import type { LogText } from "./log_texts.ts";

/** Longer lines are split, as in other logs. */
const lineBytesMax = 65_536;
const newline = 0x0a;

/** A log file's start offset and initial size. Bytes beyond that size are newly written. */
export interface FollowedFile {
  readonly fromBytes: number;
  readonly sizeBytes: number;
}

/** Yields a file's lines with their offsets. Newly written lines get their arrival time as a timestamp. */
export async function* logFileTexts(
  stream: ReadableStream<Uint8Array>,
  { fromBytes, sizeBytes }: FollowedFile,
  nowMs: () => number,
): AsyncGenerator<LogText> {
  const decoder = new TextDecoder();
  let bytes = fromBytes;
  let rest = new Uint8Array();
  const textOf = (line: Uint8Array, endBytes: number): LogText => {
    const isNew = bytes >= sizeBytes;
    bytes += endBytes;
    return {
      text: decoder.decode(line),
      place: { bytes },
      ...(isNew && { at: new Date(nowMs()).toISOString() }),
    };
  };
  for await (const chunk of stream) {
    let from = 0;
    for (let end; (end = chunk.indexOf(newline, from)) >= 0; from = end + 1) {
      const line = joined(rest, chunk.subarray(from, end));
      rest = new Uint8Array();
      yield textOf(line, line.length + 1);
    }
    rest = joined(rest, chunk.subarray(from));
    if (rest.length <= lineBytesMax) continue;
    yield textOf(rest, rest.length);
    rest = new Uint8Array();
  }
  if (rest.length > 0) yield textOf(rest, rest.length);
}

function joined(a: Uint8Array, b: Uint8Array): Uint8Array<ArrayBuffer> {
  const both = new Uint8Array(a.length + b.length);
  both.set(a);
  both.set(b, a.length);
  return both;
}
