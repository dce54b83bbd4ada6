/** A list of options that several variables can share. */
export interface OptionList {
  readonly length: number;
  /** Returns the place of an option. Variables in the same group must choose different places. */
  placeAt(at: number): number;
  /** Whether the remaining capacities are sufficient for an option. */
  fitsAt(at: number, left: readonly number[]): boolean;
  /** Subtracts an option's amounts from the remaining capacities. */
  takeAt(at: number, left: number[]): void;
}

/** A variable for the first-fit algorithm. */
export interface FitVariable {
  /** The variable's options. First fit is faster if variables share one list object instead of having equal copies. */
  readonly list: OptionList;
  readonly group: number;
  /** A place that the variable must not choose. */
  readonly avoids?: number;
}

/**
 * First fit: assigns each variable the first option with enough capacity. Returns `undefined` if a variable has no such
 * option. Runs in linear time if option lists are shared, and solves most problems.
 */
export function firstFit(
  variables: readonly FitVariable[],
  capacities: readonly number[],
): number[] | undefined {
  const choice: number[] = [];
  for (const each of firstFits(variables, capacities)) {
    if (each === undefined) return undefined;
    choice.push(each);
  }
  return choice;
}

/** Yields each variable's first option with enough remaining capacity, or `undefined` if the variable has none. */
export function* firstFits(
  variables: readonly FitVariable[],
  capacities: readonly number[],
): Generator<number | undefined> {
  const left = [...capacities];
  const taken = new Map<number, Set<number>>();
  /**
   * The first option of each list that may still fit. Capacity only shrinks, so earlier options are never rechecked.
   */
  const starts = new Map<OptionList, number>();
  for (const { list, group, avoids } of variables) {
    let places = taken.get(group);
    if (!places) taken.set(group, places = new Set(avoids === undefined ? [] : [avoids]));
    const { length } = list;
    let start = starts.get(list) ?? 0;
    while (start < length && !list.fitsAt(start, left)) start++;
    starts.set(list, start);
    let at = start;
    while (at < length && (places.has(list.placeAt(at)) || !list.fitsAt(at, left))) at++;
    if (at === length) {
      yield undefined;
      continue;
    }
    places.add(list.placeAt(at));
    list.takeAt(at, left);
    yield at;
  }
}

/** Whether an amount fits into the remaining capacity, allowing for floating-point error. */
export function fitsInto(amount: number, left: number): boolean {
  return amount <= left || amount <= left + tolerance(left);
}

/** Returns the tolerance for floating-point error, so that 0.1 + 0.2 fits into 0.3. */
export function tolerance(value: number): number {
  return Number.isInteger(value) ? 0 : Math.abs(value) * 1e-9;
}
