/**
 * Runs a plugin in an infinite loop until its deadline, and prints the CPU ticks used during the loop and during an
 * equally long period afterwards. This is a separate process, so that other tests do not affect the measurement.
 */
import { ExtismRuntime } from "../../core/platform/extism/mod.ts";
import { loadedPlugin } from "../support/plugins/plugins.ts";
import { name, parts, section, wasmModule } from "../support/plugins/wasm_builder.ts";

const spinMs = 1_500;
/** An infinite loop (`loop br 0 end`) with no host calls or memory access. */
const loop = section(10, 1, 9, 0, 0x03, 0x40, 0x0c, 0, 0x0b, 0x41, 0, 0x0b);
const exports = section(7, 1, ...name("call"), 0, 0);
const wasm = wasmModule(parts.types, parts.functions, exports, loop);

/** Returns the CPU time of all threads of this process, from fields 14 and 15 of /proc/self/stat. */
function ticks(): number {
  const fields = Deno.readTextFileSync("/proc/self/stat").split(") ")[1].split(" ");
  return Number(fields[11]) + Number(fields[12]);
}

const runtime = new ExtismRuntime({ idleMs: 60_000 });
const { module } = await loadedPlugin({ name: "spin" }, wasm);
const limits = { deadlineMs: spinMs, memoryBytesMax: 1 << 20, outputBytesMax: 1024 };
const start = ticks();
const outcome = await runtime.call(module, new Uint8Array(), () => Promise.reject(), limits)
  .then(() => "answered", (error: Error) => error.message);
if (!outcome.startsWith("PLUGIN_DEADLINE")) throw new Error(outcome);
const stopped = ticks();
await new Promise((resolve) => setTimeout(resolve, spinMs));
console.log(JSON.stringify({ spinningTicks: stopped - start, idleTicks: ticks() - stopped }));
await runtime.close();
