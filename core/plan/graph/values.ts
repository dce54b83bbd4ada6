/** Converts property values of a graph to plain numbers. */
import { Float, parseDurationMs } from "../../base/mod.ts";
import { Scalar, type Value } from "../../clout/mod.ts";

/** Converts a graph value to milliseconds. Returns `undefined` if the value is not a duration or is unresolved. */
export function durationMs(value: Value | undefined): number | undefined {
  if (typeof value === "string") return parseDurationMs(value);
  if (!(value instanceof Scalar) || value.unit !== "s") return undefined;
  const { number } = value;
  return Math.round(1_000 * (number instanceof Float ? number.value : Number(number)));
}

/** Returns a property value as a number, or `undefined` if the value is not numeric. */
export function number(value: Value | undefined): number | undefined {
  if (typeof value === "bigint") return Number(value);
  if (value instanceof Float) return value.value;
  return value instanceof Scalar ? number(value.number) : undefined;
}
