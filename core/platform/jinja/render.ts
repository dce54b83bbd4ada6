import * as minijinja from "minijinja-js/dist/bundler/minijinja_js_bg.js";
import binary from "minijinja-js/dist/bundler/minijinja_js_bg.wasm" with { type: "bytes" };
import type { JsonObject } from "../../base/mod.ts";
import { capMemory } from "./cap_memory.ts";
import { readFault, type TemplateFault } from "./template_fault.ts";

/** The memory limit for rendering one file, including its source and values. */
const memoryBytesMax = 32 * 1_024 * 1_024;

/** The limit on executed template instructions: about 60,000 iterations of an empty loop. */
const fuelMax = 200_000;

/** The size limit for the rendered output. */
const textBytesMax = 1_024 * 1_024;

/**
 * The limits above apply to each started block of the values as JSON. A front's values grow with the cluster's sites, and other
 * services must not be able to push its file over a fixed limit.
 */
const blockCharacters = 32 * 1_024;

/** Memory grows more slowly than the other limits, up to 1 GiB. */
const blocksPerMemoryLimit = 16;
const memoryFactorMax = 32;

function valueBlocks(values: JsonObject): number {
  return Math.ceil(JSON.stringify(values).length / blockCharacters);
}

/** The result of rendering a file. After a trap, the thread must not be used again. */
export type Rendered =
  | { readonly text: string }
  | { readonly fault: TemplateFault; readonly isTrap?: true };

/** The exports of the minijinja module that this file uses. */
interface Exports extends WebAssembly.Exports {
  readonly memory: WebAssembly.Memory;
}

/** The compiled modules, by memory limit. */
const modules = new Map<number, WebAssembly.Module>();

/** Stubs out minijinja's panic logging, which would print a stack trace. A panic is reported as a trap instead. */
const imports = Object.fromEntries(
  Object.entries(minijinja).map(([name, value]) =>
    name.startsWith("__wbg_error_") ? [name, () => {}] : [name, value]
  ),
) as WebAssembly.ModuleImports;

/**
 * Renders a Jinja file in a fresh WebAssembly instance, with Ansible's settings: the newline after a block is trimmed,
 * the final newline is kept, and no escaping is applied. An undefined variable is an error.
 */
export function render(text: string, values: JsonObject): Rendered {
  const blocks = valueBlocks(values);
  const memoryBytes = memoryBytesMax *
    Math.min(Math.ceil(blocks / blocksPerMemoryLimit), memoryFactorMax);
  const module = modules.getOrInsertComputed(
    memoryBytes,
    () => new WebAssembly.Module(capMemory(binary, memoryBytes)),
  );
  const instance = new WebAssembly.Instance(module, { "./minijinja_js_bg.js": imports });
  const { memory } = instance.exports as Exports;
  minijinja.__wbg_set_wasm(instance.exports);
  try {
    const environment = new minijinja.Environment();
    environment.undefinedBehavior = "strict";
    environment.trimBlocks = true;
    environment.keepTrailingNewline = true;
    environment.debug = true; // adds source positions to errors
    environment.fuel = fuelMax * blocks;
    environment.enablePyCompat();
    const rendered = renderIn(environment, text, values, textBytesMax * blocks);
    environment.free();
    return rendered;
  } catch (error) {
    return { fault: { why: whyTrapped(error, memoryBytes) }, isTrap: true };
  } finally {
    memory.grow(0); // detaches the buffer, so that the package discards its cached views
  }
}

function renderIn(
  environment: minijinja.Environment,
  text: string,
  values: JsonObject,
  bytesMax: number,
): Rendered {
  try {
    const rendered = environment.renderStr(text, values);
    const { length } = new TextEncoder().encode(rendered);
    if (length <= bytesMax) return { text: rendered };
    return { fault: { why: `Its output has ${length} bytes, the limit is ${bytesMax}` } };
  } catch (error) {
    if (error instanceof WebAssembly.RuntimeError || error instanceof RangeError) throw error;
    return { fault: readFault((error as Error).message, text) };
  }
}

function whyTrapped(error: unknown, memoryBytes: number): string {
  return error instanceof RangeError
    ? "It is nested too deeply"
    : `It needs more than ${memoryBytes / 1_024 / 1_024} MiB of memory`;
}
