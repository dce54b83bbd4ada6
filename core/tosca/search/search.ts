import { Backtracking, type SearchOrder } from "./backtracking.ts";
import { firstFit, fitsInto, type OptionList } from "./first_fit.ts";
import { BinCompletion } from "./bin_completion.ts";
import type { SearchOption, SearchProblem, SearchResult } from "./problem.ts";

/**
 * The search budget per variable, in option checks. Exceeding the budget yields "budget", never "unsatisfiable". With
 * 50 variables, the budget lasts about 50 ms.
 */
const searchWorkMax = 8_000;

/**
 * The search strategies and their shares of the budget. A problem that is hard for one strategy is often easy for
 * another.
 */
const attempts: readonly (readonly [SearchOrder | "place by place", number])[] = [
  ["in order", 0.15],
  ["place by place", 0.25],
  ["most constrained first", 0.25],
  ["largest first", 0.35],
];

/**
 * Returns the lexicographically first solution if that is found quickly, and otherwise any solution that another
 * strategy finds. The search is deterministic.
 */
export function search(
  problem: SearchProblem,
  workMax = searchWorkMax * problem.variables.length,
): SearchResult {
  const atOnce = firstOptions(problem);
  if (atOnce) return { choice: atOnce };
  if (problem.variables.length > variablesMax) return { failed: "budget" };
  for (const [order, share] of attempts) {
    const found = order === "place by place"
      ? new BinCompletion(problem, workMax * share).run()
      : new Backtracking(problem, order, workMax * share).run();
    if (!("failed" in found) || found.failed === "unsatisfiable") return found;
  }
  return { failed: "budget" };
}

/** Whether a short search proves that a problem has no solution. */
export function isUnsatisfiable(problem: SearchProblem): boolean {
  if (firstOptions(problem) || problem.variables.length > variablesMax) return false;
  const workMax = 80 * problem.variables.length;
  const found = new Backtracking(problem, "most constrained first", workMax).run();
  return "failed" in found && found.failed === "unsatisfiable";
}

/** Problems with more variables than this are attempted only with first fit. */
export const variablesMax = 1_500;

/** Tries to solve a problem with first fit. */
function firstOptions({ variables, capacities }: SearchProblem): number[] | undefined {
  const lists = new Map<readonly SearchOption[], OptionList>();
  const listOf = (options: readonly SearchOption[]) => {
    let list = lists.get(options);
    if (!list) lists.set(options, list = new MaterialisedOptions(options));
    return list;
  };
  return firstFit(
    variables.map(({ options, group }) => ({ list: listOf(options), group })),
    capacities,
  );
}

class MaterialisedOptions implements OptionList {
  constructor(readonly options: readonly SearchOption[]) {}

  get length(): number {
    return this.options.length;
  }

  placeAt(at: number): number {
    return this.options[at].place;
  }

  fitsAt(at: number, left: readonly number[]): boolean {
    return this.options[at].takes.every(({ resource, amount }) => fitsInto(amount, left[resource]));
  }

  takeAt(at: number, left: number[]): void {
    for (const { resource, amount } of this.options[at].takes) left[resource] -= amount;
  }
}
