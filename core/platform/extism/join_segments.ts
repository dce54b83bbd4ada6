import { concatBytes, encodeI32, encodeU32, type WasmReader } from "./wasm_bytes.ts";

/** Data segments are merged if the gap between them is at most this long. */
const gapBytesMax = 256;

/** WebAssembly engines reject more segments than this. The limit also bounds the padding that merging adds. */
const segmentsMax = 100_000;

const constant = 0x41;
const end = 0x0b;

interface Segment {
  readonly address: number;
  readonly bytes: Uint8Array;
}

/**
 * Merges nearby segments of a data section without changing the initial memory. Returns `undefined` if a segment has no
 * constant address or overlaps another segment.
 *
 * Go's linker omits every run of eight zeros, which produces tens of thousands of segments. Copying them separately
 * would dominate the time of a call.
 */
export function joinSegments(reader: WasmReader): Uint8Array | undefined {
  const segments = readSegments(reader)?.sort((a, b) => a.address - b.address);
  if (segments === undefined) return undefined;
  const zeros = new Uint8Array(gapBytesMax);
  const joined: { readonly address: number; readonly parts: Uint8Array[] }[] = [];
  let endOfLast = -Infinity;
  for (const { address, bytes } of segments) {
    const gap = address - endOfLast;
    if (gap < 0) return undefined;
    if (gap <= gapBytesMax) joined.at(-1)!.parts.push(zeros.subarray(0, gap), bytes);
    else joined.push({ address, parts: [bytes] });
    endOfLast = address + bytes.length;
  }
  return concatBytes([
    encodeU32(joined.length),
    ...joined.flatMap(({ address, parts }) => {
      const bytes = concatBytes(parts);
      return [[0, constant, ...encodeI32(address), end, ...encodeU32(bytes.length)], bytes];
    }),
  ]);
}

function readSegments(reader: WasmReader): Segment[] | undefined {
  const count = reader.u32();
  if (count > segmentsMax) return undefined;
  const segments: Segment[] = [];
  while (segments.length < count) {
    if (reader.u32() !== 0 || reader.byte() !== constant) return undefined;
    const address = reader.i32();
    if (address < 0 || reader.byte() !== end) return undefined;
    segments.push({ address, bytes: reader.take(reader.u32()) });
  }
  return reader.isAtEnd ? segments : undefined;
}
