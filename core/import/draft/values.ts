import { Float } from "../../base/mod.ts";
import type { Writable } from "../../yaml/mod.ts";

/** Escapes a leading `$`, which TOSCA would read as a function call. */
export function literal(text: string): string {
  return text.startsWith("$") ? `$${text}` : text;
}

/** A map with user-chosen keys, such as environment variables. */
export type Names = Map<string, Writable>;

/** Parses a decimal number. Returns `undefined` for invalid text. */
export function float(text: string): Float | undefined {
  return /^\d*\.?\d+$|^\d+\.$/.test(text.trim()) ? new Float(Number(text)) : undefined;
}

const sizeUnits: Readonly<Record<string, number>> = { b: 0, k: 1, m: 2, g: 3, t: 4 };
const sizeNames = ["B", "KiB", "MiB", "GiB", "TiB"];

/** Converts a memory amount to a TOSCA `Size`: `1.5g` becomes `1536 MiB`. Returns `undefined` for invalid text. */
export function size(text: string): string | undefined {
  const found = /^(\d+(?:\.\d+)?)\s*([bkmgt]?)(?:i?b)?$/i.exec(text.trim());
  if (!found) return undefined;
  let amount = Number(found[1]);
  let unit = sizeUnits[found[2].toLowerCase() || "b"];
  for (; unit > 0 && !Number.isInteger(amount); unit--) amount *= 1024;
  for (; unit < 4 && amount >= 1024 && amount % 1024 === 0; unit++) amount /= 1024;
  return `${Math.round(amount)} ${sizeNames[unit]}`;
}

const spans: readonly (readonly [string, number])[] = [["h", 3_600_000], ["m", 60_000], [
  "s",
  1000,
]];

/** Formats milliseconds as a TOSCA `Duration`, in the largest unit that needs no fraction: `90 s`, `2 m`. */
export function duration(milliseconds: number): string {
  const [unit, length] =
    spans.find(([, each]) => milliseconds >= each && milliseconds % each === 0) ?? ["ms", 1];
  return `${Math.round(milliseconds / length)} ${milliseconds === 0 ? "s" : unit}`;
}
