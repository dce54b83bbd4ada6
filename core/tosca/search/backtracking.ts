import { WasteBound } from "./waste_bound.ts";
import { tolerance } from "./first_fit.ts";
import type { SearchOption, SearchProblem, SearchResult } from "./problem.ts";
import { PlaceSymmetry, variableClasses } from "./search_symmetry.ts";

/** The heuristic that selects the next variable to assign. */
export type SearchOrder = "in order" | "most constrained first" | "largest first";

/** Waste pruning is disabled for problems with more variables than this, because it would cost more than it saves. */
const wasteBoundVariablesMax = 200;

/**
 * Backtracking search that assigns one option to each variable.
 *
 * A branch is pruned only if it has no solution: a variable has no options left, the branch would waste too much
 * capacity (see `WasteBound`), or the branch is symmetric to a failed branch.
 */
export class Backtracking {
  readonly #left: number[];
  readonly #choice: number[];
  readonly #taken = new Map<number, Set<number>>();
  readonly #sizes: readonly number[];
  readonly #wasteBounds: readonly WasteBound[];
  readonly #symmetry: PlaceSymmetry;
  /** The equivalence class of each variable (see `variableClasses`). */
  readonly #classes: readonly number[];
  /** For each variable class, the number of times each option has failed on the current search path. */
  readonly #failed = new Map<number, Map<number, number>>();
  #work = 0;
  #isBudgetExhausted = false;

  constructor(
    readonly problem: SearchProblem,
    readonly order: SearchOrder,
    /** The work budget, measured in option checks. */
    readonly workMax: number,
  ) {
    const { variables, capacities } = problem;
    this.#left = [...capacities];
    this.#choice = variables.map(() => -1);
    this.#sizes = variables.map(({ options }) => Math.max(0, ...options.map(sizeOf)));
    this.#wasteBounds = variables.length > wasteBoundVariablesMax
      ? []
      : WasteBound.ofProblem(problem);
    this.#symmetry = new PlaceSymmetry(problem);
    this.#classes = variableClasses(problem);
  }

  run(): SearchResult {
    const isFound = this.#assign(0);
    if (isFound) return { choice: this.#choice };
    return { failed: this.#isBudgetExhausted ? "budget" : "unsatisfiable" };
  }

  #assign(depth: number): boolean {
    if (depth === this.problem.variables.length) return true;
    const next = this.#next();
    if (!next) return false;
    const { index, viable } = next;
    const { options } = this.problem.variables[index];
    const tried = new Set<string>();
    const dead: number[] = [];
    for (const at of viable) {
      const option = options[at];
      const mark = this.#symmetry.markOf(option.place, this.#left);
      if (mark === undefined || !tried.has(mark)) {
        this.#take(index, at, option);
        if (this.#assign(depth + 1)) return true;
        this.#release(index, option);
        if (this.#isBudgetExhausted) return false;
        if (mark !== undefined) tried.add(mark);
      }
      this.#markFailed(this.#classes[index], at, 1);
      dead.push(at);
    }
    for (const at of dead) this.#markFailed(this.#classes[index], at, -1);
    return false;
  }

  /** Selects the next variable and its viable options. Returns `undefined` if any variable has no viable option. */
  #next(): { readonly index: number; readonly viable: readonly number[] } | undefined {
    const open = new Map<number, number[]>();
    for (const [index, each] of this.#choice.entries()) {
      if (each >= 0) continue;
      const viable = this.#viable(index);
      if (viable.length === 0) return undefined;
      open.set(index, viable);
    }
    if (this.#work > this.workMax) {
      this.#isBudgetExhausted = true;
      return undefined;
    }
    for (const fill of this.#wasteBounds) {
      this.#work += fill.narrow(open, this.#left) / 8;
      for (const viable of open.values()) if (viable.length === 0) return undefined;
      if (fill.isShort) return undefined;
    }
    const index = this.#pick(open);
    return { index, viable: this.#sorted(index, open.get(index)!) };
  }

  #viable(index: number): number[] {
    const { options } = this.problem.variables[index];
    const dead = this.#failed.get(this.#classes[index]);
    const viable: number[] = [];
    for (let at = 0; at < options.length; at++) {
      if (!dead?.get(at) && this.#fits(index, options[at])) viable.push(at);
    }
    this.#work += options.length;
    return viable;
  }

  #pick(open: ReadonlyMap<number, readonly number[]>): number {
    let best = -1;
    let fewest = Infinity;
    let largest = -1;
    for (const [index, { length }] of open) {
      if (this.order === "in order") return index;
      const count = this.order === "largest first" ? Math.min(length, 2) : length;
      const size = this.#sizes[index];
      if (count < fewest || count === fewest && size > largest) {
        [best, fewest, largest] = [index, count, size];
      }
    }
    return best;
  }

  /** Sorts options by best fit (least remaining capacity first), unless the search order is "in order". */
  #sorted(index: number, viable: readonly number[]): readonly number[] {
    if (this.order === "in order") return viable;
    const { options } = this.problem.variables[index];
    const over = (at: number) =>
      options[at].takes.reduce(
        (sum, { resource, amount }) => sum + this.#left[resource] - amount,
        0,
      );
    return viable.map((at) => ({ at, over: over(at) })).sort((a, b) =>
      a.over - b.over || a.at - b.at
    ).map(({ at }) => at);
  }

  #fits(index: number, option: SearchOption): boolean {
    if (this.#taken.get(this.problem.variables[index].group)?.has(option.place)) return false;
    for (const { resource, amount } of option.takes) {
      const left = this.#left[resource];
      if (amount > left && amount > left + tolerance(left)) return false;
    }
    return true;
  }

  #take(index: number, at: number, option: SearchOption): void {
    this.#choice[index] = at;
    const { group } = this.problem.variables[index];
    let places = this.#taken.get(group);
    if (!places) this.#taken.set(group, places = new Set());
    places.add(option.place);
    for (const { resource, amount } of option.takes) this.#left[resource] -= amount;
  }

  #release(index: number, option: SearchOption): void {
    this.#choice[index] = -1;
    this.#taken.get(this.problem.variables[index].group)!.delete(option.place);
    for (const { resource, amount } of option.takes) this.#left[resource] += amount;
  }

  /**
   * Marks or unmarks an option as failed for a class of equivalent variables. The mark holds until the search
   * backtracks.
   */
  #markFailed(alike: number, at: number, by: 1 | -1): void {
    let dead = this.#failed.get(alike);
    if (!dead) this.#failed.set(alike, dead = new Map());
    dead.set(at, (dead.get(at) ?? 0) + by);
  }
}

function sizeOf({ takes }: SearchOption): number {
  return takes.reduce((sum, { amount }) => sum + amount, 0);
}
