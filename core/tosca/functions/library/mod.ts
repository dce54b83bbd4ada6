/**
 * The built-in functions of TOSCA (`builtInFunctions`). Graph query functions are only listed here, because they need a
 * graph.
 */
import { arithmeticFunctions } from "./arithmetic.ts";
import { booleanFunctions } from "./boolean.ts";
import { collectionFunctions } from "./collections.ts";
import type { BuiltIn } from "./signature.ts";

export { compilePattern } from "./boolean.ts";
export { compare, equal, numberOf } from "./compare.ts";
export { type BuiltIn, describeKind, EvaluationError, fitsKind, type Kind } from "./signature.ts";

/** The built-in functions, keyed by name without `$`. */
export const builtInFunctions: ReadonlyMap<string, BuiltIn> = new Map(
  Object.entries({ ...booleanFunctions, ...collectionFunctions, ...arithmeticFunctions }),
);

/** The names of the functions that query the graph or the evaluation context. */
export const graphFunctions: readonly string[] = [
  "get_input",
  "get_property",
  "get_attribute",
  "get_artifact",
  "value",
  "node_index",
  "relationship_index",
  "available_allocation",
];
