/**
 * Fuzzes the TOSCA processor with randomly mutated templates and archives, to find crashes and hangs.
 *
 *     deno task fuzz [--runs N] [--seed S] [--run R]
 *
 * A failure prints the seed and run number that reproduce the failure.
 */
import { fuzz } from "../../tests/tosca/fuzz.ts";
import { readArguments } from "../lib/read_arguments.ts";

const { values } = readArguments({
  task: "deno task fuzz",
  about:
    "Fuzzes the TOSCA processor with randomly mutated templates and archives, to find crashes and hangs.",
  options: {
    runs: {
      value: "N",
      about: "the number of runs (10000)",
      range: [1, 1_000_000_000],
      conflictsWith: ["run"],
    },
    seed: { value: "S", about: "the random seed (1)", range: [0, 1_000_000_000] },
    run: { value: "R", about: "replays only this run", range: [0, 1_000_000_000] },
  },
});
try {
  const { runs, slowestMs } = await fuzz({
    runs: values.runs ?? 10_000,
    seed: values.seed ?? 1,
    ...(values.run !== undefined && { only: values.run }),
  });
  const memoryMiB = Math.round(Deno.memoryUsage().rss / 1024 / 1024);
  console.log(
    `${runs} runs, no crash; slowest ${Math.round(slowestMs)} ms, ${memoryMiB} MiB at the end`,
  );
} catch (error) {
  console.error(error);
  Deno.exit(1);
}
