import { Float } from "../base/mod.ts";
import { readPlain } from "./core_schema.ts";

/** A value that `writeYaml` can serialise: JSON values, plus `bigint`, `Float` and ordered maps. */
export type Writable =
  | null
  | boolean
  | number
  | bigint
  | string
  | Float
  | readonly Writable[]
  | ReadonlyMap<string, Writable>
  | { readonly [key: string]: Writable | undefined };

/**
 * Serialises a value as deterministic YAML: block style, two-space indentation, keys in the given order, and a final
 * newline. Keys with the value `undefined` are omitted.
 *
 * Strings are plain if they parse back unchanged, literal blocks (`|`) if they have several lines, and otherwise
 * double-quoted.
 */
export function writeYaml(value: Writable): string {
  const out: string[] = [];
  if (isCollection(value) && entryCount(value) > 0) writeBlock(value, 0, out);
  else out.push(inline(value), "\n");
  return out.join("");
}

export type Collection = readonly Writable[] | ReadonlyMap<string, Writable> | {
  readonly [key: string]: Writable | undefined;
};

function writeBlock(value: Collection, indent: number, out: string[]): void {
  const pad = " ".repeat(indent);
  if (Array.isArray(value)) {
    for (const item of value as readonly Writable[]) {
      out.push(pad, "-");
      writeItem(item, indent, out);
    }
    return;
  }
  for (const [key, item] of entriesOf(value)) {
    if (item === undefined) continue;
    out.push(pad, writeString(key), ":");
    writeValue(item, indent, out);
  }
}

/** Writes a list item after its dash. The first key of a map goes on the same line as the dash. */
function writeItem(item: Writable, indent: number, out: string[]): void {
  if (!isCollection(item) || entryCount(item) === 0) return writeValue(item, indent, out);
  const inner: string[] = [];
  writeBlock(item, indent + 2, inner);
  // Replace the first line's indentation with the single space that follows the dash.
  inner[0] = " ";
  for (const part of inner) out.push(part);
}

/** Writes the value after `key:`, including the final newline. */
function writeValue(item: Writable, indent: number, out: string[]): void {
  if (isCollection(item) && entryCount(item) > 0) {
    out.push("\n");
    // Lists are indented under their key, like maps, to make the nesting visible.
    writeBlock(item, indent + 2, out);
  } else if (typeof item === "string" && isBlockText(item)) {
    out.push(" ", writeLiteral(item, indent + 2));
  } else {
    out.push(" ", inline(item), "\n");
  }
}

export function inline(value: Writable): string {
  if (value === null) return "null";
  switch (typeof value) {
    case "string":
      return writeString(value);
    case "number":
      return writeNumber(value);
    case "bigint":
    case "boolean":
      return String(value);
  }
  if (value instanceof Float) return value.toString();
  return Array.isArray(value) ? "[]" : "{}";
}

/** Formats a number. Integers outside JavaScript's safe range are written as floats, because they are inexact. */
function writeNumber(value: number): string {
  const isInteger = Number.isSafeInteger(value) && !Object.is(value, -0);
  return isInteger ? String(value) : new Float(value).toString();
}

/** Formats a string as a plain scalar if it parses back unchanged, and otherwise in double quotes. */
function writeString(text: string): string {
  return isPlain(text) ? text : quote(text);
}

const plainText =
  // deno-lint-ignore no-control-regex
  /^[A-Za-z0-9_/.$(~^+=;<\\-][^\u0000-\u001f\u007f-\u00a0\u2028\u2029\ufeff\ufffe\uffff]*$/;

/** Fast path for most strings: a word, name or path that starts with a letter. */
const simpleText = /^[A-Za-z][\w./-]*$/;
/** Strings that the widespread YAML 1.1 parsers read as booleans or null, and that therefore need quotes. */
const booleanText = /^(y|n|yes|no|on|off|true|false|null|~)$/i;

/** Whether a string can be written without quotes and parses back unchanged. */
export function isPlain(text: string): boolean {
  if (simpleText.test(text)) return !booleanText.test(text);
  if (!plainText.test(text) || text.endsWith(" ") || text.endsWith(":")) return false;
  if (text.includes(": ") || text.includes(" #")) return false;
  if (text === "<<" || text === "-" || text === "---" || text === "...") return false;
  if (text.startsWith("- ") || text.startsWith("--- ") || text.startsWith("... ")) return false;
  if (hasLoneSurrogate(text)) return false;
  if (booleanText.test(text)) return false;
  return typeof readPlain(text) === "string" && !/^[-+]?[.0-9][0-9_.:eExob+-]*$/.test(text);
}

export function quote(text: string): string {
  return JSON.stringify(text).replaceAll(
    /[\u007f-\u00a0\u2028\u2029\ufeff\ufffe\uffff]/g,
    (each) => `\\u${each.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
}

/** Whether a multi-line string can be written as a literal block and parses back unchanged. */
export function isBlockText(text: string): boolean {
  return text.includes("\n") && /[^\n]/.test(text) && !/^[ \n\t]/.test(text) &&
    // deno-lint-ignore no-control-regex
    !/[\u0000-\u0008\u000b-\u001f\u007f-\u00a0\u2028\u2029\ufeff\ufffe\uffff]/.test(text) &&
    !/[ \t](\n|$)/.test(text) && !hasLoneSurrogate(text);
}

export function writeLiteral(text: string, indent: number): string {
  const ending = text.endsWith("\n\n") ? "+" : text.endsWith("\n") ? "" : "-";
  const body = text.endsWith("\n") ? text.slice(0, -1) : text;
  const pad = " ".repeat(indent);
  const lines = body.split("\n").map((line) => line === "" ? "" : pad + line);
  return `|${ending}\n${lines.join("\n")}\n`;
}

function hasLoneSurrogate(text: string): boolean {
  return !text.isWellFormed();
}

export function isCollection(value: Writable): value is Collection {
  return typeof value === "object" && value !== null && !(value instanceof Float);
}

export function entryCount(value: Collection): number {
  if (Array.isArray(value)) return value.length;
  if (value instanceof Map) return value.size;
  return Object.values(value).filter((each) => each !== undefined).length;
}

export function entriesOf(value: Collection): Iterable<[string, Writable | undefined]> {
  return value instanceof Map ? value.entries() : Object.entries(value);
}
