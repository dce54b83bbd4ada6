/**
 * Runs the gossip simulator with random faults for a range of seeds, and prints each failure with the command that
 * replays it.
 *
 *     deno run -A scripts/sim/gossip_chaos.ts [--seed 0] [--seeds 1000] [--members 5] [--minutes 10]
 */
import { runChaos } from "../../core/sim/gossip/mod.ts";
import { quantile } from "../bench/runner/result.ts";
import { readArguments } from "../lib/read_arguments.ts";

/** The combined results of a range of seeds. */
export interface ChaosSummary {
  /** One entry per failed seed, with its findings and replay command. */
  readonly failures: readonly string[];
  /** For each seed that converged, the time from the last fault until all members agreed. */
  readonly agreedMs: readonly number[];
}

/** Runs `seeds` consecutive seeds, starting at `first`. */
export function runSeeds(
  { first, seeds, members, minutes }: {
    readonly first: number;
    readonly seeds: number;
    readonly members: number;
    readonly minutes: number;
  },
): ChaosSummary {
  const failures: string[] = [];
  const agreedMs: number[] = [];
  for (let seed = first; seed < first + seeds; seed++) {
    const result = runChaos({ seed, members, minutes });
    if (result.agreedMs !== undefined) agreedMs.push(result.agreedMs);
    if (result.findings.length === 0) continue;
    const again = `deno run -A scripts/sim/gossip_chaos.ts --seed ${seed} --seeds 1`;
    failures.push(
      [...result.findings, `replay: ${again} --members ${members} --minutes ${minutes}`].join(
        "\n  ",
      ),
    );
  }
  return { failures, agreedMs };
}

if (import.meta.main) {
  const { values } = readArguments({
    task: "deno run -A scripts/sim/gossip_chaos.ts",
    about:
      "Runs the gossip simulator with random faults for a range of seeds, and prints the failures.",
    options: {
      seed: { value: "S", about: "the first seed (0)", range: [0, 1_000_000_000] },
      seeds: { value: "N", about: "the number of seeds (1000)", range: [1, 1_000_000_000] },
      members: { value: "N", about: "the number of members (5)", range: [1, 10_000] },
      minutes: { value: "M", about: "the duration in virtual minutes (10)", range: [1, 100_000] },
    },
  });
  const { seed: first = 0, seeds = 1_000, members = 5, minutes = 10 } = values;
  const options = { first, seeds, members, minutes };
  const { failures, agreedMs } = runSeeds(options);
  for (const failure of failures) console.error(failure);
  const [median, worst] = [0.5, 1].map((share) =>
    agreedMs.length > 0 ? `${Math.round(quantile(agreedMs, share))} ms` : "never"
  );
  console.log(
    `${options.seeds} seeds, ${failures.length} failed; converged after ${median} (median), ${worst} (worst)`,
  );
  if (failures.length > 0) Deno.exit(1);
}
