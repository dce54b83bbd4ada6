import type { PluginModule } from "../../core/ports/mod.ts";
import { item, request } from "../../tests/support/plugins/plugin_requests.ts";
import { callsPerSample, moduleOf, PluginBench } from "./support/plugin_runtime.ts";
import type { Benchmark } from "./runner/benchmark.ts";
import { buildPlugins, compilePlugin, kitSources } from "../build/plugins.ts";

const floor = "message to a thread and back";

/** Benchmarks the overhead of plugin calls. Each call creates a new instance of the cached WebAssembly module. */
export const rows: readonly Benchmark[] = [
  {
    name: "plugin: warm call",
    unit: "ms",
    floor,
    target: { atMost: 0.3 },
    prepare: async () => {
      const bench = await PluginBench.start(await guest(""));
      return { ...bench.baseline(), sample: () => bench.callMs(new Uint8Array()) };
    },
  },
  {
    name: "plugin: instance of a real plugin that answers one item",
    unit: "ms",
    floor,
    target: { atMost: 2 },
    prepare: async () => {
      await buildPlugins();
      const path = new URL("../../build/plugins/tcp/plugin.wasm", import.meta.url);
      const bench = await PluginBench.start(await moduleOf("tcp", await Deno.readFile(path)));
      const input = new TextEncoder().encode(
        JSON.stringify({ contract: 1, ...request("place", [port]) }),
      );
      return { ...bench.baseline(), sample: () => bench.callMs(input) };
    },
  },
  {
    name: "plugin: host call",
    unit: "ms",
    rounds: 5,
    floor,
    prepare: async () => {
      const [quiet, asking] = [
        await PluginBench.start(await guest("")),
        await PluginBench.start(
          await guest(`for (let i = 0; i < ${callsPerSample}; i++) log("info", "hello");`),
        ),
      ];
      const besides = quiet.baseline();
      return {
        floor: besides.floor,
        close: async () => {
          await besides.close();
          await asking.close();
        },
        sample: async () => {
          const withoutMs = await quiet.callMs(new Uint8Array());
          return (await asking.callMs(new Uint8Array()) - withoutMs) / callsPerSample;
        },
      };
    },
  },
];

/** Compiles a plugin that only executes `statement`. */
async function guest(statement: string): Promise<PluginModule> {
  const entry = "plugins-wasm/bench/plugin.ts";
  const source = `import { log } from "../../plugin-pdk/assemblyscript/mod";
    export function call(): i32 { ${statement} return 0; }`;
  return await moduleOf("bench", await compilePlugin(entry, kitSources().set(entry, source)));
}

const port = item({
  id: "http-0",
  types: ["org.khutulun:1.0::Port"],
  properties: { from: 20_000, to: 29_999, protocol: "tcp", address: "" },
  claims: { port: "23456" },
});
