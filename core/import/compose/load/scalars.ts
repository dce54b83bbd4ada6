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
  return value === null ? "" : String(value instanceof Float ? value.value : value);
}

/** Returns a range of a scalar's text as a string scalar, with the variable uses in that range. */
export function sliceScalar(node: YamlScalar, start: number, end?: number): YamlScalar {
  const text = scalarText(node);
  const stop = Math.min(end ?? text.length, text.length);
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
