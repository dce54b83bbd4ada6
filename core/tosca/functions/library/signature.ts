import type { Base } from "../../resolve/model.ts";
import type { Content, Datum } from "../datum.ts";

/** The kind of a function parameter. Each kind accepts one or more base types. */
export type Kind =
  | "any"
  | Base
  | "number"
  | "quantity"
  | "ordered"
  | "text or list"
  | "sized"
  | "collection";

/** The result type of a function: a base type, or a rule that derives the type from the arguments. */
export type ResultKind = Base | "first" | "same" | "number" | "any";

/** The signature and implementation of a built-in TOSCA function. */
export interface BuiltIn {
  /** The kind of each parameter. The last kind applies to all further arguments. */
  readonly params: readonly Kind[];
  readonly min: number;
  /** The maximum number of arguments; `Infinity` for variadic functions. */
  readonly max: number;
  readonly result: ResultKind;
  /** Whether all arguments must be of one type. */
  readonly isUniform?: boolean;
  /** Computes the result. Throws `EvaluationError` if the arguments are invalid. */
  readonly run: (args: readonly Datum[]) => Content;
}

/** Thrown if a function cannot compute a result. `why` is a sentence fragment that is reported at the call. */
export class EvaluationError extends Error {
  constructor(readonly why: string) {
    super(why);
  }
}

const kinds: Readonly<Record<string, readonly Base[]>> = {
  number: ["integer", "float"],
  quantity: ["integer", "float", "scalar"],
  ordered: ["integer", "float", "string", "timestamp", "version", "scalar"],
  "text or list": ["string", "list"],
  sized: ["string", "list", "map", "bytes"],
  collection: ["list", "map"],
};

/** Whether a parameter kind accepts values of a base type. */
export function fitsKind(base: Base, kind: Kind): boolean {
  if (kind === "any" || kind === base) return true;
  if (base === "complex") return kind === "map" || kind === "collection" || kind === "sized";
  if (kind === "float") return base === "integer";
  // Bytes, timestamps and versions are strings with additional validation.
  if (kind === "string") return base === "bytes" || base === "timestamp" || base === "version";
  return kinds[kind]?.includes(base) ?? false;
}

/** Describes a parameter kind for messages, such as "a list or a map". */
export function describeKind(kind: Kind): string {
  const names = kinds[kind] ?? [kind];
  const articled = names.map((each) => /^[aei]/.test(each) ? `an ${each}` : `a ${each}`);
  return articled.length === 1
    ? articled[0]
    : `${articled.slice(0, -1).join(", ")} or ${articled.at(-1)}`;
}
