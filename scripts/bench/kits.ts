import { assemblyscriptModule, javascriptModule } from "../../tests/plugin/golden.ts";
import { kitExample, whyNoKit } from "../../tests/release/plugin/kit_examples.ts";
import { type CompiledLanguage, toolchains } from "../../tests/release/plugin/toolchains.ts";
import { unmetReason } from "../../tests/support/needs.ts";
import { item, request } from "../../tests/support/plugins/plugin_requests.ts";
import { moduleOf, PluginBench } from "./support/plugin_runtime.ts";
import type { Benchmark, BenchTarget } from "./runner/benchmark.ts";

interface Example {
  readonly language: string;
  readonly lacking?: () => string | undefined;
  readonly code: () => Uint8Array | Promise<Uint8Array>;
}

const examples: readonly Example[] = [
  { language: "assemblyscript", code: assemblyscriptModule },
  {
    language: "javascript",
    code: javascriptModule,
    lacking: () => unmetReason("javascriptEngine"),
  },
  ...(Object.keys(toolchains) as CompiledLanguage[]).map((language) => ({
    language,
    code: () => kitExample(language),
    lacking: () => whyNoKit(language),
  })),
];

/**
 * Benchmarks each language's example plugin. Per item, the plugin makes two host calls, finds no directory and returns
 * one step.
 */
export const rows: readonly Benchmark[] = examples.flatMap((example) => [
  row(example, 1, example.language === "javascript" ? undefined : { atMost: 5 }),
  row(example, 100, { overFloorAtMost: 100 }),
]);

function row({ language, lacking, code }: Example, count: number, target?: BenchTarget): Benchmark {
  const items = Array.from(
    { length: count },
    (_, at) => item({ id: `box-${at}`, properties: { mode: "750" } }),
  );
  const input = new TextEncoder().encode(
    JSON.stringify({ contract: 1, ...request("reconcile", items) }),
  );
  const answer = JSON.stringify({ exit: 1, stdout: "", stderr: "No such file or directory" });
  return {
    name: `kit: ${language}, ${count === 1 ? "one item" : `${count} items`}`,
    unit: "ms",
    rounds: 7,
    floor: "a message to a thread and back for each host call",
    target,
    skipReason: lacking,
    prepare: async () => {
      const bench = await PluginBench.start(await moduleOf(language, await code()));
      const sample = () => bench.callMs(input, { answer, calls: count === 1 ? 30 : 3 });
      return { ...bench.baseline(2 * count), sample };
    },
  };
}
