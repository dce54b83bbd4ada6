import type { Expression } from "../read/expression.ts";

/**
 * Removes references to omitted optional inputs from an expression. Returns `undefined` if the whole expression is such
 * a reference, so the property stays unset (TOSCA 2.0, section 9.7). Map entries with such a reference are dropped. Any
 * other use of the input is an error.
 */
export function withoutOmittedInputs(
  expression: Expression,
  omittedInputs: ReadonlySet<string>,
): Expression | undefined {
  if (omittedInputs.size === 0) return expression;
  if (expression.kind === "call") {
    const [first] = expression.args;
    const isLeftOut = expression.name === "get_input" && first?.kind === "literal" &&
      omittedInputs.has(String(first.value));
    return isLeftOut ? undefined : expression;
  }
  if (expression.kind !== "map" || expression.isConstant) return expression;
  const entries = expression.entries.flatMap(({ key, value }) => {
    const left = withoutOmittedInputs(value, omittedInputs);
    return left ? [{ key, value: left }] : [];
  });
  return { ...expression, entries };
}
