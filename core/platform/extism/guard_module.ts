import { fail } from "../../base/mod.ts";
import { hostFunctionNames } from "../../plugin/mod.ts";
import { joinSegments } from "./join_segments.ts";
import { concatBytes, encodeName, encodeU32, MalformedWasm, WasmReader } from "./wasm_bytes.ts";
import { wasiFunctionNames } from "./wasi_shim.ts";

const moduleBytesMax = 32 * 1024 * 1024;

/** Caps the size of tables, which V8 would let a guest grow to ten million entries. */
const tableEntriesMax = 65_536;

const pageBytes = 65_536;

/** The Extism kernel functions that a guest may import. HTTP is excluded. */
const kernelFunctions: ReadonlySet<string> = new Set([
  ...["alloc", "free", "length", "length_unsafe"],
  ...["load_u8", "load_u64", "store_u8", "store_u64"],
  ...["input_offset", "input_length", "input_load_u8", "input_load_u64"],
  ...["output_set", "error_set", "error_get", "config_get", "var_get", "var_set"],
  ...["get_log_level", "log_trace", "log_debug", "log_info", "log_warn", "log_error"],
]);

/** The module names in a guest's imports. */
const kernelModule = "extism:host/env";
const userModule = "extism:host/user";
const wasiModule = "wasi_snapshot_preview1";

/**
 * WASI imports are redirected to this module name, which the restricted shim implements. Under the standard name,
 * Extism would bind them to the real WASI.
 */
export const deniedWasiModule = "khutulun:wasi";

/**
 * `_initialize` is renamed to this. Extism would otherwise call it before the instance is available, but start-up code
 * calls WASI functions, which need the instance's memory.
 */
export const initializeExport = "khutulun_initialize";

/**
 * The module's start function is exported under this name. It would otherwise run during instantiation, when its time
 * cannot be attributed to a call.
 */
export const startExport = "khutulun_start";

/** The entry point that every plugin must export. */
export const entryExport = "call";

/** A module that has been validated and rewritten for the sandbox. */
export interface GuardedModule {
  readonly bytes: Uint8Array;
  /** The exports to call on a new instance, in order. No guest code runs during instantiation. */
  readonly initializers: readonly string[];
}

const section = {
  type: 1,
  import: 2,
  table: 4,
  memory: 5,
  export: 7,
  start: 8,
  data: 11,
  dataCount: 12,
} as const;

/**
 * Checks that a module imports only allowed functions, and rewrites it with a memory cap.
 *
 * The cap is written into the module's memory section, because the runtime has no option to limit linear memory. Throws
 * `PLUGIN_MODULE` for:
 * - imports that are not on the allowlist;
 * - shared, 64-bit, imported or multiple memories;
 * - garbage-collected heap types, which the memory section does not limit;
 * - WASI commands (`_start`), which can run only once.
 */
export function guardModule(
  plugin: string,
  bytes: Uint8Array,
  memoryBytesMax: number,
): GuardedModule {
  if (bytes.length > moduleBytesMax) {
    const why = `it has ${bytes.length} bytes, the limit is ${moduleBytesMax}`;
    refuse(plugin, why, "Build it for release, without debug information");
  }
  try {
    return rewrite(plugin, bytes, Math.floor(memoryBytesMax / pageBytes));
  } catch (error) {
    if (error instanceof MalformedWasm || error instanceof TypeError) {
      refuse(plugin, `it is not a WebAssembly binary: ${error.message}`, "Build the plugin again");
    }
    throw error;
  }
}

function rewrite(plugin: string, bytes: Uint8Array, pagesMax: number): GuardedModule {
  const reader = new WasmReader(bytes);
  const header = reader.take(8);
  if (header.join() === "0,97,115,109,13,0,1,0") {
    const fix =
      "Build a core module: for wasm32-wasip1 or wasm32-unknown-unknown, not wasm32-wasip2";
    refuse(plugin, "it is a WebAssembly component, not a core module", fix);
  }
  if (header.join() !== "0,97,115,109,1,0,0,0") {
    throw new MalformedWasm("it has no WebAssembly version 1 header");
  }
  const parts: (Uint8Array | number[])[] = [header];
  let exports: string[] = [];
  // Code can refer to data segments by index only if the module has a data count section.
  let isDataCounted = false;
  const start = findStart(bytes);
  while (!reader.isAtEnd) {
    const at = reader.at;
    const id = reader.byte();
    const content = reader.take(reader.u32());
    const inner = new WasmReader(content);
    if (id === section.start) continue;
    if (id === section.dataCount) isDataCounted = true;
    if (id === section.type) checkTypes(plugin, inner);
    if (id === section.export) exports = readExportNames(inner);
    const replaced = id === section.import
      ? rewriteImports(plugin, inner)
      : id === section.memory
      ? rewriteMemory(plugin, inner, pagesMax)
      : id === section.table
      ? rewriteTables(plugin, inner)
      : id === section.export
      ? rewriteExports(new WasmReader(content), start)
      : id === section.data && !isDataCounted
      ? joinSegments(inner)
      : undefined;
    parts.push(
      replaced
        ? concatBytes([[id], encodeU32(replaced.length), replaced])
        : bytes.subarray(at, reader.at),
    );
  }
  checkExports(plugin, exports);
  const initializers = [
    ...(start === undefined ? [] : [startExport]),
    ...(exports.includes("_initialize") ? [initializeExport] : []),
  ];
  return { bytes: concatBytes(parts), initializers };
}

/**
 * Returns the index of the start function. This needs a separate pass, because the start section follows the export
 * section.
 */
function findStart(bytes: Uint8Array): number | undefined {
  const reader = new WasmReader(bytes, 8);
  while (!reader.isAtEnd) {
    const id = reader.byte();
    const content = reader.take(reader.u32());
    if (id === section.start) return new WasmReader(content).u32();
  }
  return undefined;
}

function checkTypes(plugin: string, reader: WasmReader): void {
  for (let count = reader.u32(); count > 0; count--) {
    if (reader.byte() !== 0x60) {
      const why = "it uses types of the garbage-collected heap, whose size cannot be limited";
      refuse(plugin, why, "Build it for linear memory: WebAssembly without garbage collection");
    }
    for (const _side of ["parameters", "results"]) {
      for (let types = reader.u32(); types > 0; types--) {
        const type = reader.byte();
        if (type === 0x63 || type === 0x64) reader.skipS33();
      }
    }
  }
}

function rewriteImports(plugin: string, reader: WasmReader): Uint8Array {
  const count = reader.u32();
  const parts: (Uint8Array | number[])[] = [encodeU32(count)];
  for (let index = 0; index < count; index++) {
    const [from, name, kind] = [reader.name(), reader.name(), reader.byte()];
    if (kind !== 0) {
      refuse(plugin, `it imports "${name}" of "${from}", which is not a function`, fixOfImport);
    }
    if (!isOffered(from, name)) {
      const why = `it imports the function "${name}" of "${from}", which is not offered`;
      refuse(plugin, why, fixOfImport);
    }
    const module = from === wasiModule ? deniedWasiModule : from;
    parts.push(encodeName(module), encodeName(name), [0], encodeU32(reader.u32()));
  }
  return concatBytes(parts);
}

function isOffered(module: string, name: string): boolean {
  switch (module) {
    case kernelModule:
      return kernelFunctions.has(name);
    case userModule:
      return (hostFunctionNames as readonly string[]).includes(name);
    case wasiModule:
      return wasiFunctionNames.has(name);
    default:
      return false;
  }
}

function rewriteMemory(plugin: string, reader: WasmReader, pagesMax: number): Uint8Array {
  const count = reader.u32();
  if (count === 0) return Uint8Array.of(0);
  if (count > 1) refuse(plugin, `it has ${count} memories, the limit is 1`, fixOfBuild);
  const { min, max } = readLimits(plugin, reader, "memory");
  if (min > pagesMax) {
    refuse(
      plugin,
      `it requires ${min * pageBytes} bytes of initial memory, the limit is ${
        pagesMax * pageBytes
      }`,
      "Raise limits.memory in its manifest, or build it with a smaller stack",
    );
  }
  return concatBytes([[1, 1], encodeU32(min), encodeU32(Math.min(max ?? pagesMax, pagesMax))]);
}

function rewriteTables(plugin: string, reader: WasmReader): Uint8Array {
  const count = reader.u32();
  if (count > 8) refuse(plugin, `it has ${count} tables, the limit is 8`, fixOfBuild);
  const parts: number[][] = [encodeU32(count)];
  for (let index = 0; index < count; index++) {
    const type = reader.byte();
    if (type !== 0x70 && type !== 0x6f) {
      refuse(plugin, "it has a table of an unknown type", fixOfBuild);
    }
    const { min, max } = readLimits(plugin, reader, "table");
    if (min > tableEntriesMax) {
      const why = `it requires a table of ${min} entries, the limit is ${tableEntriesMax}`;
      refuse(plugin, why, "Build it with fewer functions that are called by pointer");
    }
    parts.push(
      [type, 1],
      encodeU32(min),
      encodeU32(Math.min(max ?? tableEntriesMax, tableEntriesMax)),
    );
  }
  return concatBytes(parts);
}

function readLimits(
  plugin: string,
  reader: WasmReader,
  what: string,
): { min: number; max: number | undefined } {
  const flags = reader.byte();
  if (flags & 2) {
    refuse(plugin, `its ${what} is shared between threads`, "Build it without threads");
  }
  if (flags & 4) refuse(plugin, `its ${what} has 64-bit addresses`, "Build it for wasm32");
  if (flags > 1) refuse(plugin, `its ${what} has limits of an unknown form`, fixOfBuild);
  return { min: reader.u32(), max: flags === 1 ? reader.u32() : undefined };
}

function readExportNames(reader: WasmReader): string[] {
  const names: string[] = [];
  for (let count = reader.u32(); count > 0; count--) {
    const [name, kind] = [reader.name(), reader.byte()];
    reader.u32();
    // Add a suffix to exports that are not functions, so that the checks for function names do not match them.
    names.push(kind === 0 ? name : `${name} (${kind})`);
  }
  return names;
}

function rewriteExports(reader: WasmReader, start: number | undefined): Uint8Array {
  const count = reader.u32();
  const parts: (Uint8Array | number[])[] = [encodeU32(start === undefined ? count : count + 1)];
  for (let index = 0; index < count; index++) {
    const [name, kind] = [reader.name(), reader.byte()];
    const renamed = name === "_initialize" ? initializeExport : name;
    parts.push(encodeName(renamed), [kind], encodeU32(reader.u32()));
  }
  if (start !== undefined) parts.push(encodeName(startExport), [0], encodeU32(start));
  return concatBytes(parts);
}

function checkExports(plugin: string, exports: readonly string[]): void {
  if (!exports.includes(entryExport)) {
    const fix =
      `Export a function "${entryExport}" without parameters, which returns a 32-bit integer`;
    refuse(plugin, `it exports no function "${entryExport}"`, fix);
  }
  for (const name of ["_start", "hs_init"]) {
    if (exports.includes(name)) {
      refuse(plugin, `it is a command, which runs once: it exports "${name}"`, fixOfCommand);
    }
  }
}

const fixOfBuild = "Build it for WebAssembly 1.0, without later features";
const fixOfImport = "Build it without that import: a plugin uses only functions of the contract";
const fixOfCommand = "Build it as a library: go build -buildmode=c-shared, " +
  `clang -mexec-model=reactor, or crate-type = ["cdylib"] for Rust`;

function refuse(plugin: string, why: string, fix: string): never {
  fail("PLUGIN_MODULE", {
    what: `Cannot load plugin "${plugin}"`,
    why: why[0].toUpperCase() + why.slice(1),
    where: { subject: `plugin ${plugin}` },
    fix,
  });
}
