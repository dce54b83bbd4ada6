/** Variable interpolation: `$NAME`, `${NAME}`, `${NAME:-default}`, `${NAME:?message}`, `${NAME:+text}` and `$$`. */
import type { YamlNode, YamlScalar } from "../../../yaml/mod.ts";
import { type Diagnostics, stop, variableLimits } from "./diagnostics.ts";
import { isString, mapChildren } from "./nodes.ts";
import { scalarAt, type VariableOperator, type VariableUse } from "./scalars.ts";

export interface Variable {
  readonly name: string;
  readonly value: string;
  readonly origin: "shell" | "file" | "unset";
  /** The variables that the value refers to directly. */
  readonly references: readonly Variable[];
}

export type Lookup = (name: string) => Variable | undefined;

export interface Expansion {
  readonly text: string;
  readonly uses: readonly VariableUse[];
  /** The variables that were evaluated, including those inside defaults. */
  readonly references: readonly Variable[];
}

/** A parsed `$NAME` or `${NAME…}`. */
interface Reference {
  readonly name: string;
  readonly operator?: VariableOperator;
  /** The text after the operator. */
  readonly argument: string;
  readonly end: number;
}

/** Interpolates all string values of a tree. Keys are not interpolated. */
export function interpolateTree<Node extends YamlNode>(
  node: Node,
  lookup: Lookup,
  diagnostics: Diagnostics,
): Node {
  if (!isString(node)) {
    return mapChildren(node, (child) => interpolateTree(child, lookup, diagnostics));
  }
  if (!node.value.includes("$")) return node;
  const { text, uses } = new Interpolation(lookup, diagnostics, node).expand(node.value);
  return scalarAt(text, node, uses) as Node;
}

/** Returns a variable's whole value as a scalar, for a name that is listed without a value. */
export function variableScalar(variable: Variable, at: YamlNode): YamlScalar {
  const { name, value, origin, references } = variable;
  return scalarAt(value, at, [
    createUse({ name, origin, start: 0, end: value.length }, references),
  ]);
}

/** The interpolation of one value. Errors are reported at `at`. */
export class Interpolation {
  constructor(readonly lookup: Lookup, readonly diagnostics: Diagnostics, readonly at: YamlNode) {}

  expand(template: string, depth = 0): Expansion {
    if (depth > variableLimits.depthMax) {
      stop("IMPORT_LIMIT", {
        at: this.at,
        what: `Variables are nested more than ${variableLimits.depthMax} levels deep`,
        fix: "Move the inner defaults to variables in .env",
      });
    }
    const uses: VariableUse[] = [];
    const references: Variable[] = [];
    let text = "";
    let position = 0;
    for (let dollar; (dollar = template.indexOf("$", position)) >= 0;) {
      text += template.slice(position, dollar);
      const reference = parseReference(template, dollar);
      if (!reference) {
        if (template[dollar + 1] === "{") this.#rejectSyntax();
        text += "$";
        position = dollar + (template[dollar + 1] === "$" ? 2 : 1);
        continue;
      }
      if (uses.length >= variableLimits.referencesMax) {
        const what = `A value has more than ${variableLimits.referencesMax} variable references`;
        stop("IMPORT_LIMIT", { at: this.at, what, fix: "Move the text to a file" });
      }
      const result = this.#evaluate(reference, text.length, depth);
      this.diagnostics.addText(result.text.length, text.length + result.text.length, this.at);
      text += result.text;
      uses.push(result.uses[0]);
      for (const variable of result.references) references.push(variable);
      position = reference.end;
    }
    return { text: text + template.slice(position), uses, references };
  }

  #evaluate({ name, operator, argument }: Reference, start: number, depth: number): Expansion {
    const variable = this.lookup(name) ?? { name, value: "", origin: "unset", references: [] };
    const isSet = variable.origin !== "unset" && (variable.value !== "" || operator?.[0] !== ":");
    const action = operator?.at(-1);
    const usesArgument = action === "+" ? isSet : action !== undefined && !isSet;
    const inner = usesArgument ? this.expand(argument, depth + 1) : undefined;
    for (const use of inner?.uses ?? []) this.diagnostics.countReference(use.name);
    if (!isSet && (action === "?" || action === undefined)) this.#reportUnset(name, inner?.text);
    const text = inner && action !== "?" ? inner.text : variable.value;
    const use = createUse({
      name,
      start,
      end: start + text.length,
      origin: isSet || action === "+" ? variable.origin : action === "-" ? "default" : "unset",
      ...(operator && { operator }),
      ...(action === "?" && argument !== "" && { message: inner?.text ?? argument }),
    }, inner ? [...variable.references, ...inner.references] : variable.references);
    return { text, uses: [use], references: [variable, ...inner?.references ?? []] };
  }

  /** `message` is `undefined` unless the variable is required. */
  #reportUnset(variable: string, message: string | undefined): void {
    const finding = { at: this.at, variable, fix: `Set ${variable} in .env or in the shell` };
    if (message === undefined) {
      const what = `${variable} is not set, so its value is an empty string`;
      return this.diagnostics.warn("unset-variable", { ...finding, what });
    }
    const what = `The required variable ${variable} has no value${message && `: ${message}`}`;
    this.diagnostics.reject("required-variable", { ...finding, what });
  }

  #rejectSyntax(): void {
    this.diagnostics.reject("invalid-value", {
      at: this.at,
      what: 'A "${" does not start a valid variable reference',
      fix: "Write ${NAME} or ${NAME:-default}, or $$ for a literal dollar sign",
    });
  }
}

/** `dependsOn` is computed on demand, because a chain of variables would otherwise take quadratic time. */
function createUse(use: Omit<VariableUse, "dependsOn">, direct: readonly Variable[]): VariableUse {
  if (direct.length === 0) return { ...use, dependsOn: [] };
  let names: readonly string[] | undefined;
  return {
    ...use,
    get dependsOn(): readonly string[] {
      return names ??= transitiveNames(direct);
    },
  };
}

function transitiveNames(direct: readonly Variable[]): readonly string[] {
  const found = new Set(direct);
  for (const { references } of found) for (const each of references) found.add(each);
  return [...new Set([...found].map(({ name }) => name))];
}

const referenceStart = /\$(?:([A-Za-z_]\w*)|\{([A-Za-z_]\w*)(\}|:?[-+?]))/y;

function parseReference(text: string, dollar: number): Reference | undefined {
  referenceStart.lastIndex = dollar;
  const match = referenceStart.exec(text);
  if (!match) return undefined;
  const [whole, bare, name, operator] = match;
  const end = dollar + whole.length;
  if (bare || operator === "}") return { name: bare ?? name, argument: "", end };
  const close = closingBrace(text, end);
  if (close === undefined) return undefined;
  const argument = text.slice(end, close);
  return { name, operator: operator as VariableOperator, argument, end: close + 1 };
}

/**
 * Finds the brace that closes a reference, or else the last closing brace of the line. Like Compose, the count skips the
 * character after an opening brace, so `{}` counts as unclosed.
 */
function closingBrace(text: string, start: number): number | undefined {
  let depth = 1;
  let last: number | undefined;
  let isSkipped = false;
  for (let at = start; at < text.length && text[at] !== "\n"; at++) {
    if (text[at] === "}") last = at;
    if (isSkipped) isSkipped = false;
    else if (text[at] === "}" && --depth === 0) return at;
    else if (text[at] === "{") [depth, isSkipped] = [depth + 1, true];
  }
  return last;
}
