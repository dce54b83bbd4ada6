/**
 * Target selection as a numeric constraint problem: variables with options, resource capacities, and groups of
 * variables that must differ. The problem is independent of TOSCA, so the search can be tested against brute force.
 */
export interface SearchProblem {
  /** The variables. Each lists its options in order of preference. */
  readonly variables: readonly SearchVariable[];
  /** The capacity of each resource. */
  readonly capacities: readonly number[];
  /** The kind of each resource, if there are several kinds. Amounts of different kinds are not comparable. */
  readonly kinds?: readonly number[];
}

export interface SearchVariable {
  readonly options: readonly SearchOption[];
  /** Variables in the same group must choose options with different `place` values. */
  readonly group: number;
}

export interface SearchOption {
  /** Identifies the option's target. The place must be unique within a group of variables. */
  readonly place: number;
  /** The amount that the option allocates from each resource. */
  readonly takes: readonly { readonly resource: number; readonly amount: number }[];
}

/** The chosen option index for each variable, or the reason for failure. */
export type SearchResult =
  | { readonly choice: readonly number[] }
  | { readonly failed: "unsatisfiable" | "budget" };
