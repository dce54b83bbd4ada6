import { Float } from "../../../base/mod.ts";
import { type ScalarValue, type YamlNode, YamlScalar } from "../../../yaml/mod.ts";

export type VariableOperator = ":-" | "-" | ":?" | "?" | ":+" | "+";

/** The part of a value that a variable reference produced. */
export interface VariableUse {
  readonly name: string;
  /** The range in `scalarText(node)`. The range is empty if the variable's value is empty. */
  readonly start: number;
  readonly end: number;
  readonly operator?: VariableOperator;
  readonly origin: "shell" | "file" | "default" | "unset";
  /** The variables inside the variable's value or default, transitively. */
  readonly dependsOn: readonly string[];
  /** Whether the range is not the variable's whole value, because normalisation split or rewrote the value. */
  readonly isPartial?: boolean;
  /** The message of `${NAME:?message}`. */
  readonly message?: string;
}

/** A scalar whose value came from variables, in whole or in part. */
export class InterpolatedScalar extends YamlScalar {
  constructor(value: ScalarValue, at: YamlNode, readonly uses: readonly VariableUse[]) {
    super(value, at.source, at.start, at.end);
  }
}

/** Returns the variable uses of a node, in the order of their ranges. */
export function usesOf(node: YamlNode | undefined): readonly VariableUse[] {
  return node instanceof InterpolatedScalar ? node.uses : [];
}

/** Creates a scalar with the source position of `at`. */
export function scalarAt(
  value: ScalarValue,
  at: YamlNode,
  uses: readonly VariableUse[] = [],
): YamlScalar {
  return uses.length > 0
    ? new InterpolatedScalar(value, at, uses)
    : new YamlScalar(value, at.source, at.start, at.end);
}

/** Returns a scalar's value as a string. Null is the empty string. */
export function scalarText({ value }: YamlScalar): string {
  return value === null ? "" : value instanceof Float ? formatFloat(value.value) : String(value);
}

/** Formats a float as Compose does, which is Go's `%v`: `1.1`, `1e+06`, `+Inf`. */
function formatFloat(value: number): string {
  if (Number.isNaN(value)) return "NaN";
  if (!Number.isFinite(value)) return value > 0 ? "+Inf" : "-Inf";
  if (Object.is(value, -0)) return "-0";
  const scientific = value.toExponential();
  const exponent = Number(scientific.split("e")[1]);
  return exponent < -4 || exponent >= 6 ? scientific.replace(/(?<=e[-+])\d$/, "0$&") : `${value}`;
}

/** Returns a range of a scalar's text as a string scalar, with the variable uses in that range. */
export function sliceScalar(node: YamlScalar, start: number, end?: number): YamlScalar {
  const text = scalarText(node);
  const stop = Math.min(end ?? text.length, text.length);
  if (start === 0 && stop === text.length) return scalarAt(text, node, usesOf(node));
  const uses = usesOf(node)
    .filter((use) =>
      use.start === use.end
        ? use.start >= start && use.start <= stop
        : use.start < stop && use.end > start
    )
    .map((use): VariableUse => ({
      ...use,
      start: Math.max(use.start, start) - start,
      end: Math.min(use.end, stop) - start,
      ...((use.start < start || use.end > stop) && { isPartial: true }),
    }));
  return scalarAt(text.slice(start, stop), node, uses);
}

/** Concatenates literal text and scalars, and keeps the variable uses. */
export function joinScalars(parts: readonly (YamlScalar | string)[], at: YamlNode): YamlScalar {
  let text = "";
  const uses: VariableUse[] = [];
  for (const part of parts) {
    if (typeof part !== "string") {
      for (const use of usesOf(part)) uses.push(shiftUse(use, text.length));
    }
    text += typeof part === "string" ? part : scalarText(part);
  }
  return scalarAt(text, at, uses);
}

function shiftUse(use: VariableUse, offset: number): VariableUse {
  return offset === 0 ? use : { ...use, start: use.start + offset, end: use.end + offset };
}

/** Splits a scalar's text at each occurrence of one character. */
export function splitScalar(node: YamlScalar, separator: string): YamlScalar[] {
  let start = 0;
  return scalarText(node).split(separator).map((part) => {
    const slice = sliceScalar(node, start, start + part.length);
    start += part.length + 1;
    return slice;
  });
}

/** Splits a scalar's text at the first occurrence of one character. */
export function cutScalar(node: YamlScalar, separator: string): [YamlScalar, YamlScalar?] {
  const at = scalarText(node).indexOf(separator);
  return at < 0 ? [node] : [sliceScalar(node, 0, at), sliceScalar(node, at + 1)];
}

/** Returns a scalar with a value that was computed from `node`. If the text changes, the uses become partial. */
export function convertScalar(node: YamlScalar, value: ScalarValue): YamlScalar {
  const text = scalarText(scalarAt(value, node));
  const uses = text === scalarText(node)
    ? usesOf(node)
    : usesOf(node).map((use) => ({ ...use, start: 0, end: text.length, isPartial: true }));
  const converted = scalarAt(value, node, uses);
  return isDefault(node) ? markDefault(converted) : converted;
}

/** Whether a variable without a value contributed to the node. */
export function hasUnsetUse(node: YamlNode | undefined): boolean {
  return usesOf(node).some(({ origin, operator }) =>
    origin === "unset" && !operator?.endsWith("+")
  );
}

const defaults = new WeakSet<YamlNode>();

/** Whether normalisation added the node as a default value. */
export function isDefault(node: YamlNode | undefined): boolean {
  return node !== undefined && defaults.has(node);
}

/** Marks a node and its descendants as default values. */
export function markDefault<Node extends YamlNode>(node: Node): Node {
  defaults.add(node);
  if (node.kind === "list") node.items.forEach(markDefault);
  if (node.kind === "map") node.entries.forEach(({ value }) => markDefault(value));
  return node;
}

const writtenForms = new WeakMap<YamlNode, YamlScalar>();

/**
 * Returns the text that normalisation discarded: for a path, the path before it was made absolute; for the `type` of a
 * mount in the short syntax, the mount's options. Returns `undefined` for other nodes.
 */
export function writtenFormOf(node: YamlNode | undefined): YamlScalar | undefined {
  return node && writtenForms.get(node);
}

export function withWrittenForm<Node extends YamlNode>(
  node: Node,
  written: YamlScalar | undefined,
): Node {
  if (written) writtenForms.set(node, written);
  return node;
}
