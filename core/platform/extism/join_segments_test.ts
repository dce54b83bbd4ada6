import assert from "node:assert/strict";
import * as fc from "fast-check";
import { name, parts, section, wasmModule } from "../../../tests/support/plugins/wasm_builder.ts";
import { guardModule } from "./guard_module.ts";
import { joinSegments } from "./join_segments.ts";
import { encodeI32, encodeU32, WasmReader } from "./wasm_bytes.ts";

type Segment = readonly [address: number, bytes: readonly number[]];

const dataOf = (segments: readonly Segment[]) => [
  ...encodeU32(segments.length),
  ...segments.flatMap(([at, bytes]) => [0, 0x41, ...encodeI32(at), 0x0b, bytes.length, ...bytes]),
];

function moduleOf(data: readonly number[], counted: readonly number[] = []): Uint8Array {
  const exports = section(7, 2, ...name("call"), 0, 0, ...name("memory"), 2, 0);
  const head = [parts.types, parts.functions, parts.memory, exports, counted, parts.code];
  return wasmModule(...head, [11, ...encodeU32(data.length), ...data]);
}

function memoryOf(bytes: Uint8Array): Uint8Array {
  const module = new WebAssembly.Module(bytes as Uint8Array<ArrayBuffer>);
  const { memory } = new WebAssembly.Instance(module).exports;
  return new Uint8Array((memory as WebAssembly.Memory).buffer);
}

const guarded = (bytes: Uint8Array) => guardModule("guest", bytes, 65_536).bytes;

Deno.test("joinSegments() merges nearby data segments and keeps distant segments separate", () => {
  const data = dataOf([[11, [2]], [1_000, [3]], [8, [1]]]);
  const joined = joinSegments(new WasmReader(Uint8Array.from(data)));
  assert.deepEqual([...joined!], dataOf([[8, [1, 0, 0, 2]], [1_000, [3]]]));
});

Deno.test("merging data segments does not change a module's initial memory", async () => {
  const step = fc.tuple(
    fc.integer({ min: -40, max: 400 }),
    fc.array(fc.nat(255), { maxLength: 9 }),
  );
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 12 }), (steps) => {
      let at = 1_000;
      const module = moduleOf(dataOf(steps.map(([distance, bytes]) => [at += distance, bytes])));
      assert.deepEqual(memoryOf(guarded(module)), memoryOf(module));
    }),
    { numRuns: 200 },
  );
});

Deno.test("data segments are not merged if code can refer to them by index", () => {
  const data = dataOf([[8, [1]], [9, [2]]]);
  assert.deepEqual([...guarded(moduleOf(data, section(12, 2))).slice(-data.length)], data);
});
