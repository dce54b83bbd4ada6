import assert from "node:assert/strict";
import { fillEngine } from "./fill_engine.ts";
import { concatBytes, encodeName, encodeU32 } from "./wasm_bytes.ts";

/**
 * The address of the test engine's program buffer. Its LEB128 encoding has several bytes, and differs between signed
 * and unsigned.
 */
const address = 0x1_2040;

/** Returns a module with a memory, one data segment and two globals. The second global is exported as `program`. */
function smallEngine(): Uint8Array {
  const section = (
    id: number,
    content: Uint8Array,
  ) => [[id, ...encodeU32(content.length)], content];
  return concatBytes([
    [0, 0x61, 0x73, 0x6d, 1, 0, 0, 0],
    ...section(5, Uint8Array.of(1, 0, 2)),
    ...section(
      6,
      Uint8Array.of(2, 0x7f, 1, 0x41, 0x7f, 0x0b, 0x7f, 0, 0x41, 0xc0, 0xc0, 0x04, 0x0b),
    ),
    ...section(7, concatBytes([[2], encodeName("memory"), [2, 0], encodeName("program"), [3, 1]])),
    ...section(12, Uint8Array.of(1)),
    ...section(11, Uint8Array.of(1, 0, 0x41, 0, 0x0b, 1, 7)),
  ]);
}

Deno.test("fillEngine() writes the sources at the exported address, and keeps the existing data", async () => {
  const filled = fillEngine(smallEngine(), ["kit 🦊", "plugin"]);
  const { instance } = await WebAssembly.instantiate(filled as Uint8Array<ArrayBuffer>);
  const memory = new Uint8Array((instance.exports.memory as WebAssembly.Memory).buffer);
  const wanted = new TextEncoder().encode("kit 🦊\0plugin\0\0");
  assert.deepEqual(memory.slice(address, address + wanted.length), wanted);
  assert.equal(memory[0], 7);
});

Deno.test("fillEngine() rejects a program that does not fit into the buffer", () => {
  assert.throws(() => fillEngine(smallEngine(), ["x".repeat(300_000)]), /PLUGIN_MODULE/);
});
