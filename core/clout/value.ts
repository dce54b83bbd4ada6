import type { Float } from "../base/mod.ts";

/**
 * A value in a Clout: a parsed TOSCA value (TOSCA 2.0, section 9), or a `Call` that can only be evaluated at run time.
 *
 * Integers are `bigint`, floats are `Float`, and maps keep their source order. Timestamps, versions and bytes are
 * stored as canonical strings; only the compiler knows their types.
 */
export type Value = null | boolean | bigint | Float | string | Scalar | Call | ValueList | ValueMap;

export type ValueList = readonly Value[];

/** A map of values, in source order. */
export type ValueMap = ReadonlyMap<string, Value>;

/** A number with its unit, in the canonical unit of its type: `2 GiB` is `{number: 2147483648n, unit: "B"}`. */
export class Scalar {
  constructor(readonly number: bigint | Float, readonly unit: string) {}

  toString(): string {
    return `${this.number} ${this.unit}`;
  }
}

/**
 * A deferred function call, whose arguments depend on a runtime attribute or on placement.
 *
 * Paths are already resolved: a `$get_attribute` written relative to `SELF` starts at a vertex id (see `GraphPath`), so
 * the call has the same meaning anywhere in the graph.
 */
export class Call {
  constructor(
    /** The function name without `$`, including the namespace, if any. */
    readonly name: string,
    readonly args: readonly Value[],
  ) {}
}

/** Whether a value is a call or contains a call at any depth. */
export function isDeferred(value: Value): boolean {
  if (value instanceof Call) return true;
  if (Array.isArray(value)) return value.some(isDeferred);
  if (value instanceof Map) return [...value.values()].some(isDeferred);
  return false;
}

/** Whether a value contains a matching function call, at any depth. */
export function someCall(value: Value, matches: (call: Call) => boolean): boolean {
  if (value instanceof Call && matches(value)) return true;
  const parts = value instanceof Call
    ? value.args
    : value instanceof Map
    ? [...value.values()]
    : value;
  return Array.isArray(parts) && parts.some((each) => someCall(each, matches));
}
