import { concatBytes, encodeU32, WasmReader } from "../extism/wasm_bytes.ts";

const memorySection = 5;
const pageBytes = 65_536;

/**
 * Rewrites a WebAssembly binary to cap its single memory, because the runtime has no option to limit an instance's
 * memory.
 */
export function capMemory(bytes: Uint8Array, bytesMax: number): Uint8Array<ArrayBuffer> {
  const reader = new WasmReader(bytes, 8);
  for (;;) {
    const { at } = reader;
    const id = reader.byte();
    const content = new WasmReader(reader.take(reader.u32()));
    if (id !== memorySection) continue;
    content.u32(); // the number of memories
    content.byte(); // the flag that indicates a maximum
    const pages = [encodeU32(content.u32()), encodeU32(Math.floor(bytesMax / pageBytes))];
    const capped = [1, 1, ...pages.flat()];
    const section = [id, ...encodeU32(capped.length), ...capped];
    return new Uint8Array(
      concatBytes([bytes.subarray(0, at), section, bytes.subarray(reader.at)]),
    );
  }
}
