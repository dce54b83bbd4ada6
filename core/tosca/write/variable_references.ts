/**
 * Expands `{{NAME}}` in a node's properties. `{{!NAME}}` is the escape for the text `{{NAME}}`.
 *
 * Only strings that are written in the template are expanded, so the value of an input stays text. The syntax is not
 * `${NAME}`, because a string that begins with `$` is a function call (TOSCA 2.0, section 10.1).
 */
import { Call, type Value, valueToJson } from "../../clout/mod.ts";
import type { YamlNode } from "../../yaml/mod.ts";
import { Datum, toValue } from "../functions/datum.ts";
import { evaluate } from "../functions/evaluate.ts";
import { graphFunctions } from "../functions/library/mod.ts";
import type { LazyValue } from "../nodes/lazy_value.ts";
import type { Expression, Literal } from "../read/expression.ts";
import type { Report } from "../read/report.ts";

const referencePattern = /(\{\{!* *[A-Za-z_]\w* *\}\})/;

/** The total size of the values that one node's references insert. Variables that refer to each other can grow exponentially. */
const insertedCharactersMax = 1024 * 1024;

/** Returns the value of the variable that a reference names. Reports an invalid reference and returns `undefined`. */
export type Lookup = (name: string, at: YamlNode) => Value | undefined;

/** A placeholder for a reference. The evaluator defers the calls around a placeholder, as for an attribute. */
class Reference extends Call {
  constructor(readonly variable: string, readonly at: YamlNode) {
    super("variable", [variable]);
  }
}

/** Evaluates a property with placeholders for its references. Returns `undefined` if the property has no valid value. */
export function withReferences(property: LazyValue | undefined): Value | undefined {
  if (property?.value === undefined) return undefined;
  const { expression, schema, scope, value } = property;
  const replacements = new Map<Literal, Datum>();
  for (const literal of expression ? literalsIn(expression) : []) {
    const parts = typeof literal.value === "string" ? literal.value.split(referencePattern) : [];
    if (parts.length < 2) continue;
    const content = concatenate(parts.map((part, index) => {
      if (index % 2 === 0) return part;
      if (part.startsWith("{{!")) return part.replace("!", "");
      return new Reference(part.slice(2, -2).trim(), literal.at);
    }));
    replacements.set(literal, new Datum(content, literal.at));
  }
  if (replacements.size === 0) return toValue(value);
  const datum = evaluate(expression!, { ...scope, replacements }, schema);
  return datum && toValue(datum);
}

/** Replaces the placeholders in one node's properties. */
export class ReferenceResolver {
  #insertedCharacters = 0;

  constructor(private readonly report: Report) {}

  resolve(value: Value, lookup: Lookup): Value {
    const resolve = (each: Value): Value => this.resolve(each, lookup);
    if (value instanceof Reference) return this.#insert(value, lookup);
    if (value instanceof Call) {
      const args = value.args.map(resolve);
      const isText = value.name === "concat" && args.some((each) => typeof each === "string");
      return isText ? concatenate(args) : new Call(value.name, args);
    }
    if (value instanceof Map) return new Map([...value].map(([key, each]) => [key, resolve(each)]));
    return Array.isArray(value) ? value.map(resolve) : value;
  }

  #insert({ at, variable }: Reference, lookup: Lookup): Value {
    if (this.#insertedCharacters > insertedCharactersMax) return "";
    const value = lookup(variable, at) ?? "";
    this.#insertedCharacters += JSON.stringify(valueToJson(value)).length;
    if (this.#insertedCharacters <= insertedCharactersMax) return value;
    this.report.error("TOSCA_LIMIT", at, {
      what: `Cannot expand {{${variable}}}: the node's values are too long`,
      why: `The references of one node may insert at most ${insertedCharactersMax} characters`,
      fix: "Pass long values in a file",
    });
    return "";
  }
}

/** Returns the literals that may contain references. Map keys and the paths of graph functions are names, not text. */
function literalsIn(expression: Expression): Literal[] {
  switch (expression.kind) {
    case "literal":
      return [expression];
    case "list":
      return expression.items.flatMap(literalsIn);
    case "map":
      return expression.entries.flatMap(({ value }) => literalsIn(value));
    case "call":
      return graphFunctions.includes(expression.name) ? [] : expression.args.flatMap(literalsIn);
  }
}

function concatenate(all: readonly Value[]): string | Call {
  const parts = all.filter((part) => part !== "");
  if (parts.every((part) => typeof part === "string")) return parts.join("");
  return parts.length === 1 && parts[0] instanceof Call ? parts[0] : new Call("concat", parts);
}
