import { type CallExpression, type Expression, isConstant } from "../read/expression.ts";
import { type Fix, type Suggestion, suggestString, suggestText } from "../read/suggestions.ts";
import type { Schema } from "../resolve/model.ts";
import type { BuiltIn } from "./library/mod.ts";
import { nativeFunction } from "./native_functions.ts";
import { findFunction, type StaticScope, textOf } from "./scope.ts";

/** Returns the fix for a call with the wrong number of arguments. */
export function countFix(call: CallExpression, { min, max }: BuiltIn): string {
  const { name, args, hasList } = call;
  if (!hasList && args.length > 0 && min > 1) {
    return `Write { $${name}: [ … ] } with its arguments in a list`;
  }
  if (args.length > max) return `Remove ${counted(args.length - max)}`;
  const missing = `Add ${counted(min - args.length)}`;
  const isCondition = args.length === 1 && ["and", "or", "xor"].includes(name);
  return isCondition ? `${missing}, or write the condition alone: ${textOf(args[0].at)}` : missing;
}

function counted(number: number): string {
  return number === 1 ? "an argument" : `${number} arguments`;
}

/**
 * Returns a fix that converts a value to a string: quotes for a literal, or a call of a conversion function if one is
 * in scope.
 */
export function stringFix(
  expression: Expression,
  found: Schema,
  scope: StaticScope,
): Fix | undefined {
  if (expression.kind === "literal") return suggestString(expression.at);
  if (isConstant(expression)) return undefined;
  const name = converterFor(found, scope);
  const { source, start, end } = expression.at;
  const written = source.text.slice(start, end).trim();
  if (name === undefined) return undefined;
  return written.startsWith("{") && !written.includes("\n")
    ? suggestText(`{ $${name}: [ ${written} ] }`)
    : `Put the value into a call: { $${name}: [ … ] }`;
}

/**
 * Returns a fix that converts list items to strings. The fix replaces the item if only one is wrong, otherwise the
 * whole list.
 */
export function stringsFix(
  items: readonly Expression[],
  odd: ReadonlyMap<Expression, Schema>,
  scope: StaticScope,
): Suggestion | undefined {
  const texts = items.map((each) => {
    const schema = odd.get(each);
    const fix = schema && stringFix(each, schema, scope);
    if (schema) return typeof fix === "object" ? fix.text : undefined;
    const { source, start, end } = each.at;
    return source.text.slice(start, end).trim();
  });
  if (texts.some((each) => each === undefined || each.includes("\n"))) return undefined;
  return suggestText(
    odd.size === 1 ? texts[items.findIndex((each) => odd.has(each))]! : `[ ${texts.join(", ")} ]`,
  );
}

/** Returns the name of a `text` function in scope that converts the given type to a string. */
function converterFor(found: Schema, scope: StaticScope): string | undefined {
  const { names } = scope.model;
  const visible = ["text", "namespace:text"].flatMap((each) =>
    names.visibleNames(scope.toscaFile, "functions", each)
  );
  return [...scope.functions?.keys() ?? [], ...visible].find((name) => {
    const declared = /(^|:)text$/.test(name) ? findFunction(scope, name) : undefined;
    return declared && nativeFunction(name, declared) &&
      declared.signatures.some(({ args }) => args[0]?.type.base === found.type.base);
  });
}
