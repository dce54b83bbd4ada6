import { loadProject } from "../../core/import/compose/load/mod.ts";
import type { ImportFiles } from "../../core/import/mod.ts";
import { type Benchmark, timeMs } from "./runner/benchmark.ts";

/** Benchmarks the Compose loader on a large env file. The first row would be 100 times its floor in quadratic time. */
export const rows: readonly Benchmark[] = [
  {
    name: "compose: load an env file of 30,000 lines, against a smaller file",
    unit: "ms",
    floor: "3,000 lines",
    target: { ratioAtMost: 20 },
    prepare: () => Promise.resolve({ sample: loader(30_000), floor: loader(3_000) }),
  },
  {
    name: "compose: load an env file of 30,000 lines, against a plain split",
    unit: "ms",
    floor: "split into a map",
    prepare: () => {
      const bytes = envFile(30_000);
      const split = () =>
        new Map(
          new TextDecoder().decode(bytes).split("\n").map((line) =>
            line.split("=") as [string, string]
          ),
        );
      return Promise.resolve({ sample: loader(30_000), floor: () => timeMs(split) });
    },
  },
];

/** A third of the values are plain, a third are quoted, and a third refer to the previous variable. */
function envFile(lineCount: number): Uint8Array {
  const lines = Array.from({ length: lineCount }, (_, index) => {
    const values = [`value-${index}`, '"two words" # comment', `\${NAME_${index - 1}}/path`];
    return `NAME_${index}=${values[index % 3]}\n`;
  });
  return new TextEncoder().encode(lines.join(""));
}

function loader(lineCount: number): () => Promise<number> {
  const contents = new Map([
    ["compose.yaml", new TextEncoder().encode("services: {web: {image: app, env_file: app.env}}")],
    ["app.env", envFile(lineCount)],
  ]);
  const files: ImportFiles = {
    read: (path) => Promise.resolve(contents.get(path)),
    kind: (path) => Promise.resolve(contents.has(path) ? "file" : undefined),
    list: () => Promise.resolve([...contents.keys()]),
    absolute: (path) => `/shop/${path}`,
  };
  return () => timeMs(() => loadProject(files, ["compose.yaml"], { environment: new Map() }));
}
