/** A JSON value. Khutulun's documents and messages use this type; TOSCA values have their own type in `clout/`. */
export type Json = null | boolean | number | string | readonly Json[] | JsonObject;

export interface JsonObject {
  readonly [key: string]: Json;
}

/** Serialises a value with keys sorted at every level, so that equal values produce identical text. */
export function stableJson(value: unknown, indent?: number): string {
  return JSON.stringify(sorted(value), undefined, indent);
}

/** Whether two values serialise to the same `stableJson` text. */
export function sameJson(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (typeof a === "string" && typeof b === "string") return false;
  const [isPlainA, isPlainB] = [isPlain(a), isPlain(b)];
  if (isPlainA ? isScalar(b) : isPlainB && isScalar(a)) return false;
  if (!isPlainA || !isPlainB) return stableJson(a) === stableJson(b);
  if (Array.isArray(a) !== Array.isArray(b)) return false;
  return Array.isArray(a) ? sameArrays(a, b as never) : sameObjects(a as never, b as never);
}

/** Whether a value is an object or array that can be compared member by member, without serialising it. */
function isPlain(value: unknown): value is object {
  return typeof value === "object" && value !== null && !("toJSON" in value);
}

function isScalar(value: unknown): boolean {
  return typeof value !== "object" || value === null;
}

/** Treats `undefined` elements as `null`, as `JSON.stringify` does. */
function sameArrays(a: readonly unknown[], b: readonly unknown[]): boolean {
  return a.length === b.length &&
    a.every((each, index) => sameJson(each ?? null, b[index] ?? null));
}

/** Ignores properties that are `undefined`, as `JSON.stringify` does. */
function sameObjects(a: Record<string, unknown>, b: Record<string, unknown>): boolean {
  let left = 0;
  for (const key of Object.keys(b)) if (b[key] !== undefined) left++;
  for (const key of Object.keys(a)) {
    if (a[key] === undefined) continue;
    const isThere = Object.hasOwn(b, key) && b[key] !== undefined;
    if (!isThere || !sameJson(a[key], b[key])) return false;
    left--;
  }
  return left === 0;
}

/**
 * Returns the value with sorted keys, without copying parts that are already sorted. A `JSON.stringify` replacer would
 * be ten times slower.
 */
function sorted(value: unknown): unknown {
  if (typeof value !== "object" || value === null || "toJSON" in value) return value;
  return Array.isArray(value) ? sortedArray(value) : sortedObject(value as Record<string, unknown>);
}

/** Copies the array only if an element changes, because most values are already sorted. */
function sortedArray(array: readonly unknown[]): readonly unknown[] {
  let copy: unknown[] | undefined;
  for (let index = 0; index < array.length; index++) {
    const inner = sorted(array[index]);
    if (inner !== array[index]) copy ??= array.slice(0, index);
    copy?.push(inner);
  }
  return copy ?? array;
}

function sortedObject(object: Record<string, unknown>): Record<string, unknown> {
  const keys = Object.keys(object);
  let isSame = true;
  for (let index = 1; isSame && index < keys.length; index++) {
    isSame = keys[index - 1] < keys[index];
  }
  if (!isSame) keys.sort();
  let copy = isSame ? undefined : {} as Record<string, unknown>;
  for (const key of keys) {
    const inner = sorted(object[key]);
    if (copy === undefined && inner !== object[key]) copy = copyUntil(object, keys, key);
    if (copy !== undefined) assign(copy, key, inner);
  }
  return copy ?? object;
}

function copyUntil(
  object: Record<string, unknown>,
  keys: readonly string[],
  end: string,
): Record<string, unknown> {
  const copy: Record<string, unknown> = {};
  for (const key of keys) {
    if (key === end) break;
    assign(copy, key, object[key]);
  }
  return copy;
}

/** Sets an own property, even if the key is `__proto__`. */
function assign(object: Record<string, unknown>, key: string, value: unknown): void {
  if (key !== "__proto__") object[key] = value;
  else {
    Object.defineProperty(object, key, {
      value,
      enumerable: true,
      configurable: true,
      writable: true,
    });
  }
}

/** Compares strings by UTF-16 code units, so that the order is independent of the locale. */
export function compareStrings(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

/** Returns the strings and numbers in a value, as text. */
export function textsIn(value: Json): string[] {
  if (value === null || typeof value === "boolean") return [];
  return typeof value === "object" ? Object.values(value).flatMap(textsIn) : [String(value)];
}
