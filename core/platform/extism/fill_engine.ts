import { fail } from "../../base/mod.ts";
import { concatBytes, encodeI32, encodeU32, WasmReader } from "./wasm_bytes.ts";

/** The size of the `program` buffer in plugin-pdk/javascript/engine.c. */
const programBytesMax = 262_144;

const section = { global: 6, export: 7, data: 11, dataCount: 12 } as const;
const constant = 0x41;
const end = 0x0b;

/**
 * Embeds JavaScript sources in the engine's WebAssembly binary, as an extra data segment at the address exported as
 * `program`. This lets a JavaScript plugin be built without a compiler.
 */
export function fillEngine(engine: Uint8Array, texts: readonly string[]): Uint8Array {
  const program = new TextEncoder().encode(texts.map((text) => `${text}\0`).join(""));
  if (program.length >= programBytesMax) {
    fail("PLUGIN_MODULE", {
      what: "Cannot build the plugin",
      why: `Its program and the kit have ${program.length} bytes, the limit is ${programBytesMax}`,
      fix: "Make the program smaller, or minify it",
    });
  }
  const sections = [...sectionsOf(engine)];
  const contentOf = (id: number) =>
    new WasmReader(sections.find((each) => each.id === id)!.content);
  const address = constantsOf(contentOf(section.global))[globalOf(contentOf(section.export))];
  const segment = concatBytes([
    [0, constant, ...encodeI32(address), end, ...encodeU32(program.length)],
    program,
  ]);
  const parts = sections.flatMap(({ id, content }) => {
    if (id !== section.data && id !== section.dataCount) return sectionBytes(id, content);
    const reader = new WasmReader(content);
    const count = encodeU32(reader.u32() + 1);
    const others = content.subarray(reader.at);
    return sectionBytes(id, concatBytes([count, others, id === section.data ? segment : []]));
  });
  return concatBytes([engine.subarray(0, 8), ...parts]);
}

function* sectionsOf(bytes: Uint8Array): Generator<{ id: number; content: Uint8Array }> {
  const reader = new WasmReader(bytes, 8);
  while (!reader.isAtEnd) yield { id: reader.byte(), content: reader.take(reader.u32()) };
}

function sectionBytes(id: number, content: Uint8Array): (number[] | Uint8Array)[] {
  return [[id, ...encodeU32(content.length)], content];
}

/** Returns the initial values of the globals, each of which must be an `i32.const`. */
function constantsOf(reader: WasmReader): number[] {
  return Array.from({ length: reader.u32() }, () => {
    reader.take(3);
    const value = reader.i32();
    reader.take(1);
    return value;
  });
}

/** Returns the index of the global that is exported as `program`. */
function globalOf(reader: WasmReader): number {
  for (let left = reader.u32(); left > 0; left--) {
    const [name, kind, index] = [reader.name(), reader.byte(), reader.u32()];
    if (name === "program" && kind === 3) return index;
  }
  throw new Error("The engine exports no program");
}
