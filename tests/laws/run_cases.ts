/** Runs generated and directed cases on several players, shrinks the failures, and prints a report. */
import * as fc from "fast-check";
import { PairCoverage } from "./cases/features.ts";
import type { CaseResult } from "./checks/play_case.ts";
import { directedCases } from "./directed/mod.ts";
import { type Law, laws } from "./checks/session.ts";
import { type AnyCase, generateAnyCase } from "./families.ts";
import { Shrinking } from "./shrink.ts";

/** The seed of a generated case, or the name of a directed case. */
export type CaseId = number | string;

/** Plays one case at a time. */
export interface Player {
  play(generated: AnyCase): Promise<CaseResult>;
  close(): Promise<void>;
}

export interface RunOptions {
  /** Selects the cases of several services. */
  readonly law?: "surprises";
  /** The largest number of smaller cases that are tried for one failure. */
  readonly shrinksMax: number;
  /** Prints the commands of every case. */
  readonly isVerbose?: boolean;
  readonly print?: (text: string) => void;
}

export interface RunSummary {
  readonly counts: Readonly<Record<CaseResult["outcome"], number>>;
  readonly coverage: PairCoverage;
  /** The number of times that passed cases had each feature. */
  readonly frequencies: ReadonlyMap<string, number>;
}

interface Played {
  readonly generated: AnyCase;
  readonly result: CaseResult;
}

export async function runCases(
  players: readonly Player[],
  ids: readonly CaseId[],
  { law, shrinksMax, isVerbose, print = console.log }: RunOptions,
): Promise<RunSummary> {
  const counts = { passed: 0, refused: 0, failed: 0 };
  const coverage = new PairCoverage();
  const frequencies = new Map<string, number>();
  const pending = [...ids];
  try {
    await Promise.all(players.map(async (player) => {
      for (let id = pending.shift(); id !== undefined; id = pending.shift()) {
        const startMs = performance.now();
        const played = await playFirst(player, id, law);
        const { outcome, features, transcript } = played.result;
        counts[outcome]++;
        coverage.add(features);
        for (const each of features) frequencies.set(each, (frequencies.get(each) ?? 0) + 1);
        const label = typeof id === "number" ? `seed ${id}` : id;
        print(
          `${label}: ${outcome} in ${((performance.now() - startMs) / 1_000).toFixed(1)} s`,
        );
        if (outcome === "failed") {
          print(formatFailure(label, await shrink(player, played, shrinksMax)));
        } else if (isVerbose) print(transcript.join("\n"));
      }
    }));
  } finally {
    for (const player of players) await player.close();
  }
  return { counts, coverage, frequencies };
}

async function playFirst(player: Player, id: CaseId, law: RunOptions["law"]): Promise<Played> {
  if (typeof id === "number") return await playSafely(player, generateAnyCase(id, law));
  const { generated, result } = await playSafely(player, directedCases[id]);
  if (!result.hasRefusal) return { generated, result };
  const failure = { law: "declared", kind: "refused", detail: "a command was refused" } as const;
  return { generated, result: { ...result, outcome: "failed", failure } };
}

/** An unexpected error counts as a failure of its case, so that a long run continues. */
async function playSafely(player: Player, generated: AnyCase): Promise<Played> {
  const result = await player.play(generated).catch((error: Error): CaseResult => ({
    outcome: "failed",
    features: [],
    failure: { law: "operations", kind: "unexpected error", detail: error.message },
    transcript: [],
  }));
  return { generated, result };
}

/** Returns the smallest case found that fails the same check. */
async function shrink(player: Player, first: Played, attemptsMax: number): Promise<Played> {
  let [smallest, attempts] = [first, 0];
  const passes = async (generated: AnyCase): Promise<boolean> => {
    if (generated === first.generated) return false;
    if (attempts++ >= attemptsMax) return true;
    const played = await playSafely(player, generated);
    if (played.result.failure?.kind !== first.result.failure!.kind) return true;
    smallest = played;
    return false;
  };
  // Without the default plugins, a failure is shrunk but not thrown.
  await fc.assert(fc.property(new Shrinking(first.generated), passes), {
    numRuns: 1,
    noDefaultPlugins: true,
  });
  return smallest;
}

function formatFailure(label: string, { generated, result }: Played): string {
  const { law, kind, detail } = result.failure!;
  // Shrinking removes each packaging choice that the failure does not need.
  const laid: Law[] = "packaging" in generated && Object.keys(generated.packaging).length > 0
    ? [law, "packaging"]
    : [law];
  const body = [
    ...detail.split("\n"),
    `Law: ${[...new Set(laid)].map((each) => laws[each]).join("; or ")}`,
    `Case: ${JSON.stringify(generated)}`,
    "To repeat the case, run these commands on h1, in an empty folder:",
    ...result.transcript.join("\n").split("\n"),
  ];
  return [`failed: ${label}: ${kind}`, ...body.map((line) => `  ${line}`)].join("\n");
}
