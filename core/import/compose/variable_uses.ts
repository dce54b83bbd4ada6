import type { YamlNode } from "../../yaml/mod.ts";
import { usesOf, type VariableUse } from "./load/mod.ts";
import { peek } from "./tree.ts";

/** Whether a use is `${NAME:?}` for a variable without a value. */
export function isMissing({ operator, origin }: VariableUse): boolean {
  return origin === "unset" && (operator === ":?" || operator === "?");
}

/** Returns the variable use that makes up a scalar's whole value, or `undefined`. */
export function soleUse(node: YamlNode): VariableUse | undefined {
  const [use, ...others] = usesOf(node);
  const isWhole = use && others.length === 0 && !use.isPartial && valueOf(use, node) === peek(node);
  return isWhole ? use : undefined;
}

export function valueOf({ start, end }: VariableUse, node: YamlNode): string {
  return (peek(node) ?? "").slice(start, end);
}
