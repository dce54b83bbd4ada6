import type { StoreContext } from "../files/context.ts";
import { isFileError } from "../files/file_problems.ts";

/** The chunk size is small, because most readers need only the newest few lines. */
const partBytes = 64 * 1024;
const newline = 0x0a;

/** Yields the lines of a log, last line first. Reads the file lazily in chunks, up to about `bytesMax`. */
export async function* linesBackwardsIn(
  { files }: Pick<StoreContext, "files">,
  path: string,
  bytesMax = Infinity,
): AsyncGenerator<string> {
  const size = (await files.stat(path))?.sizeBytes ?? 0;
  let rest: Uint8Array = new Uint8Array();
  let end = size;
  while (end > 0 && size - end < bytesMax) {
    const from = Math.max(0, end - partBytes);
    const part = joined(await readPart(files, path, from, end - from), rest);
    // The bytes before the first newline belong to a line that starts in the preceding chunk.
    const first = from === 0 ? 0 : part.indexOf(newline) + 1;
    if (from === 0 || first > 0) {
      yield* linesBackwards(new TextDecoder().decode(part.subarray(first)));
    }
    rest = first === 0 && from > 0 ? part : part.subarray(0, first);
    end = from;
  }
}

async function readPart(
  files: StoreContext["files"],
  path: string,
  from: number,
  length: number,
): Promise<Uint8Array> {
  try {
    return await files.readPart(path, from, length);
  } catch (error) {
    if (isFileError(error, "ENOENT") || isFileError(error, "ESTALE")) return new Uint8Array(); // The log was just rotated.
    throw error;
  }
}

/** Yields the lines of a text, last line first. */
export function* linesBackwards(text: string): Generator<string> {
  for (let end = text.length; end > 0;) {
    const start = text.lastIndexOf("\n", end - 1) + 1;
    if (end > start) yield text.slice(start, end);
    end = start - 1;
  }
}

function joined(a: Uint8Array, b: Uint8Array): Uint8Array {
  if (b.length === 0) return a;
  const both = new Uint8Array(a.length + b.length);
  both.set(a);
  both.set(b, a.length);
  return both;
}
