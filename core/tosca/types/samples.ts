import { Float, type Json } from "../../base/mod.ts";
import { toJson, type Writable } from "../../yaml/mod.ts";
import { type Comparison, comparisonsIn } from "../functions/describe_schema.ts";
import type { Expression } from "../read/expression.ts";
import type { Property, Schema } from "../resolve/model.ts";

/** The maximum nesting depth of a sample value. */
const depthMax = 6;

/** Candidate strings for sample values. The first string that satisfies the validation clauses is used. */
const texts = [
  ...["example", "Example", "EXAMPLE", "example.org", "/srv/example", "https://example.org/"],
  ...["user@example.org", "1", "0755", "1.0", "1.0.0", "10.0.0.1", "10.0.0.0/8", "1:2", "1G", "a1"],
  "6f1ed002-ab5d-4b6e-9d7c-0e8f3f1a2b3c",
];

/** Realistic sample values for well-known property names. */
const wellKnownSamples: Readonly<Record<string, Json>> = {
  command: ["sleep", "infinity"],
  image: "registry.example.org/web:1",
  path: "/srv/example",
  url: "https://example.org/",
};

/** Optional properties that examples set anyway, because the node would not run without them. */
const alwaysSampled = ["image"];

/** Returns sample values for the required properties without defaults, and for those in `alwaysSampled`. */
export function sampleProperties(
  properties: Iterable<Property>,
  depth = 0,
): Readonly<Record<string, Writable>> {
  const found: Record<string, Writable> = {};
  for (const { name, schema, isRequired, default: standard, fixed } of properties) {
    const isGiven = isRequired || alwaysSampled.includes(name);
    if (isGiven && !standard && !fixed && schema) found[name] = sampleValue(schema, name, depth);
  }
  return found;
}

/** Returns a sample value that probably satisfies a schema. The caller must validate the value. */
export function sampleValue(schema: Schema, name = "", depth = 0): Writable {
  const { type, entry, clauses } = schema;
  const wanted = [...type.clauses, ...clauses]
    .flatMap(({ expression }) => comparisonsIn(expression) ?? []);
  const known = wellKnownSamples[name];
  if (known !== undefined && Array.isArray(known) === (type.base === "list")) {
    if (typeof known === "string" ? type.base === "string" : entry?.type.base === "string") {
      return known;
    }
  }
  const listed = wanted.find((each) => each.name === "valid_values" && each.of === "value");
  if (listed?.operand.kind === "list" && listed.operand.items.length > 0) {
    return jsonOf(listed.operand.items[0]);
  }
  const same = wanted.find((each) => each.name === "equal" && each.of === "value");
  if (same) return jsonOf(same.operand);
  switch (type.base) {
    case "string":
      return sampleText(wanted);
    case "integer":
      return sampleNumber(wanted, 1);
    case "float":
      return new Float(sampleNumber(wanted, 0.5));
    case "boolean":
      return true;
    case "scalar":
      return sampleScalar(wanted, type.units?.canonical ?? "");
    case "version":
      return "1.0";
    case "timestamp":
      return "2026-01-01T00:00:00Z";
    case "bytes":
      return btoa("example");
    case "nil":
      return null;
    case "list":
      return Array.from(
        { length: lengthOf(wanted, 0) },
        () => entry && depth < depthMax ? sampleValue(entry, "", depth + 1) : "example",
      );
    case "map":
      return Object.fromEntries(
        Array.from({ length: lengthOf(wanted, 0) }, (_, at) => [
          at === 0 ? "example" : `example-${at + 1}`,
          entry && depth < depthMax ? sampleValue(entry, "", depth + 1) : "example",
        ]),
      );
    case "complex":
      return depth < depthMax ? sampleProperties(type.properties.values(), depth + 1) : {};
  }
}

function sampleText(wanted: readonly Comparison[]): string {
  const part = (name: string) => {
    const operand = wanted.find((each) => each.name === name && each.of === "value")?.operand;
    return operand === undefined ? "" : String(jsonOf(operand));
  };
  const affixed = texts.map((text) => part("has_prefix") + text + part("has_suffix"));
  const isFitting = (text: string) =>
    wanted.every(({ name, of, operand }) => {
      if (name === "matches") return isMatching(String(jsonOf(operand)), text);
      const limit = Number(jsonOf(operand));
      if (of !== "length" || Number.isNaN(limit)) return true;
      return name === "greater_or_equal" ? text.length >= limit : name !== "less_or_equal" ||
        text.length <= limit;
    });
  return affixed.find(isFitting) ?? affixed[0];
}

/** Tests an RE2 pattern with JavaScript's `RegExp`, which accepts nearly the same syntax. */
function isMatching(pattern: string, text: string): boolean {
  try {
    return new RegExp(pattern).test(text);
  } catch {
    return false;
  }
}

/** Returns a small number within the bounds of the validation clauses. */
function sampleNumber(wanted: readonly Comparison[], step: number): number {
  const bound = (name: string) => {
    const found = wanted.find((each) => each.name === name && each.of === "value");
    return found === undefined ? NaN : Number(jsonOf(found.operand));
  };
  const known = (numbers: readonly number[]) => numbers.filter((each) => !Number.isNaN(each));
  const least = Math.max(...known([bound("greater_or_equal"), bound("greater_than") + step]));
  const most = Math.min(...known([bound("less_or_equal"), bound("less_than") - step]));
  return Math.min(Math.max(least, 1), Math.max(least, most));
}

function sampleScalar(wanted: readonly Comparison[], canonical: string): string {
  const least = wanted.findLast((each) => each.name === "greater_or_equal" && each.of === "value");
  const text = least === undefined ? "" : String(jsonOf(least.operand));
  return /^[1-9]/.test(text) ? text : `1 ${canonical}`;
}

function lengthOf(wanted: readonly Comparison[], otherwise: number): number {
  const least = wanted.find((each) => each.of === "length" && /^greater|^equal$/.test(each.name));
  if (least === undefined) return otherwise;
  const length = Number(jsonOf(least.operand)) + (least.name === "greater_than" ? 1 : 0);
  return Math.min(16, Number.isNaN(length) ? otherwise : length);
}

function jsonOf(expression: Expression): Json {
  return toJson(expression.at);
}
