import { stringOf, type YamlNode } from "../../yaml/mod.ts";
import type { CallExpression, Expression } from "../read/expression.ts";
import type { Clause, Schema } from "../resolve/model.ts";
import { textOf } from "./scope.ts";

const textMax = 200;

/** Describes a schema's type, such as `map of list of string`. */
export function describeSchema({ type, entry }: Schema): string {
  return entry ? `${type.name} of ${describeSchema(entry)}` : type.name;
}

/** Describes a schema's validation clauses in English. Clauses without an English form are shown as source text. */
export function constraintsOf(schema: Schema): string[] {
  const { type, clauses, entry } = schema;
  return [
    ...describeClauses([...type.clauses, ...clauses]),
    ...(entry ? constraintsOf(entry).map((each) => `each entry ${each}`) : []),
  ];
}

export function describeClauses(clauses: readonly Clause[]): string[] {
  return clauses.flatMap(({ expression }) => describeCondition(expression));
}

/** A validation condition that compares `$value` with one operand. */
export interface Comparison {
  readonly name: string;
  /** Whether the value itself or its length is compared. */
  readonly of: "value" | "length";
  readonly operand: Expression;
}

/** Splits a validation clause into a conjunction of comparisons. Returns `undefined` if the clause has another form. */
export function comparisonsIn(expression: Expression): Comparison[] | undefined {
  if (expression.kind !== "call") return undefined;
  if (expression.name === "and") {
    const all = expression.args.map(comparisonsIn);
    return all.includes(undefined) ? undefined : (all as Comparison[][]).flat();
  }
  const [subject, operand, ...others] = expression.args;
  const of = subjectOf(subject);
  if (of === undefined || operand === undefined || others.length > 0) return undefined;
  return [{ name: expression.name, of, operand }];
}

function subjectOf(expression: Expression | undefined): Comparison["of"] | undefined {
  if (expression?.kind !== "call") return undefined;
  if (expression.name === "value" && expression.args.length === 0) return "value";
  const isLength = expression.name === "length" && subjectOf(expression.args[0]) === "value";
  return isLength ? "length" : undefined;
}

const phrases: Readonly<Record<string, string>> = {
  equal: "equal to",
  greater_than: "more than",
  greater_or_equal: "at least",
  less_than: "less than",
  less_or_equal: "at most",
  matches: "matching",
  has_prefix: "beginning with",
  has_suffix: "ending with",
  contains: "containing",
};

function describeCondition(expression: Expression): string[] {
  const comparisons = comparisonsIn(expression);
  const words = comparisons?.map(describeComparison);
  if (words && !words.includes(undefined)) return words as string[];
  return [textOf(siteOf(expression), textMax)];
}

function describeComparison({ name, of, operand }: Comparison): string | undefined {
  const subject = of === "length" ? "length " : "";
  if (name === "valid_values" && operand.kind === "list") {
    return `${subject}one of ${operand.items.map((each) => plain(each.at)).join(", ")}`;
  }
  const phrase = phrases[name];
  return phrase && `${subject}${phrase} ${plain(operand.at)}`;
}

/** Formats a YAML value for messages. Strings are shown without quotes. */
function plain(node: YamlNode): string {
  return stringOf(node) ?? textOf(node, textMax);
}

function siteOf(expression: Expression | CallExpression): YamlNode {
  return expression.at;
}
