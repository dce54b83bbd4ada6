/** The two families of cases: one service for the laws 1 to 5, and several services for the law 6. */
import { generateCase } from "./cases/generate.ts";
import type { Case } from "./cases/model.ts";
import { smallerCases } from "./cases/smaller_cases.ts";
import { type CaseResult, playCase } from "./checks/play_case.ts";
import { generateClusterCase } from "./surprises/generate.ts";
import type { ClusterCase } from "./surprises/model.ts";
import { playClusterCase } from "./surprises/play_case.ts";
import { smallerClusterCases } from "./surprises/smaller_cases.ts";
import type { World } from "./world.ts";

export type AnyCase = Case | ClusterCase;

export function generateAnyCase(seed: number, law?: ClusterCase["law"]): AnyCase {
  return law ? generateClusterCase(seed) : generateCase(seed);
}

export function playAnyCase(world: World, generated: AnyCase): Promise<CaseResult> {
  return "law" in generated ? playClusterCase(world, generated) : playCase(world, generated);
}

/** Yields each removable part's name and the case without the part. */
export function smallerAnyCases(whole: AnyCase): Generator<readonly [string, AnyCase]> {
  return "law" in whole ? smallerClusterCases(whole) : smallerCases(whole);
}
