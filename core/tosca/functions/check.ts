import { nearest } from "../../base/mod.ts";
import { stringOf } from "../../yaml/mod.ts";
import {
  type CallExpression,
  type Expression,
  isConstant,
  type MapExpression,
} from "../read/expression.ts";
import { formatNames } from "../read/grammar.ts";
import { type Fix, suggestCorrection, suggestNearest } from "../read/suggestions.ts";
import type { Base, DataType, Schema } from "../resolve/model.ts";
import { countFix, stringFix, stringsFix } from "./call_fixes.ts";
import { checkGraphCall } from "./check_graph_call.ts";
import { conform } from "./conform.ts";
import { successors } from "./earlier_forms.ts";
import { evaluate } from "./evaluate.ts";
import {
  type BuiltIn,
  builtInFunctions,
  compilePattern,
  describeKind,
  EvaluationError,
  fitsKind,
  graphFunctions,
} from "./library/mod.ts";
import { findFunction, type StaticScope } from "./scope.ts";

/**
 * Statically checks an expression: its function names, arguments, paths and result type.
 *
 * Constants are validated in full. For calls, only the result type is checked against the expected schema.
 */
export function checkExpression(
  expression: Expression,
  scope: StaticScope,
  expected: Schema | undefined,
  label: string,
): void {
  if (isConstant(expression)) {
    if (!expected) return;
    const datum = evaluate(expression, scope);
    if (datum) conform(datum, expected, scope, label);
    return;
  }
  switch (expression.kind) {
    case "list":
      expression.items.forEach((each, index) =>
        checkExpression(each, scope, listEntry(expected), `${label}[${index}]`)
      );
      return checkShape(expression, "list", scope, expected, label);
    case "map":
      for (const { key, value } of expression.entries) {
        const name = key.kind === "literal" ? String(key.value) : "…";
        if (key.kind === "call") infer(key, scope);
        checkExpression(value, scope, mapEntry(expected, name), `${label}.${name}`);
      }
      return checkShape(expression, "map", scope, expected, label);
    case "call":
      checkResult(expression, infer(expression, scope), scope, expected, label);
  }
}

function listEntry(expected: Schema | undefined): Schema | undefined {
  return expected?.type.base === "list" ? expected.entry : undefined;
}

function mapEntry(expected: Schema | undefined, name: string): Schema | undefined {
  if (expected?.type.base === "complex") return expected.type.properties.get(name)?.schema;
  return expected?.type.base === "map" ? expected.entry : undefined;
}

function checkShape(
  expression: Expression,
  found: "list" | "map",
  scope: StaticScope,
  expected: Schema | undefined,
  label: string,
): void {
  const base = expected?.type.base;
  const fits = !base || base === found || found === "map" && base === "complex";
  if (!fits) reportMismatch(expression, found, scope, expected!, label);
  if (found !== "map" || base !== "complex" || expression.kind !== "map") return;
  for (const { key } of expression.entries) {
    const { type } = expected!;
    if (key.kind !== "literal" || type.properties.has(String(key.value)) || type.isPartial) {
      continue;
    }
    scope.model.report.error("TOSCA_UNDEFINED", key.at, {
      what: `Cannot set "${key.value}" in ${label}: ${type.label} has no such property`,
      why: `It has ${formatNames(type.properties.keys())}`,
      fix: suggestNearest(String(key.value), unsetPropertyNames(type, expression)) ?? "Remove it",
    });
  }
}

/** Returns the names of the data type's properties that a map expression does not set. */
function unsetPropertyNames(
  { properties }: DataType,
  { entries }: MapExpression,
): readonly string[] {
  const taken = new Set(entries.map(({ key }) => key.kind === "literal" && key.value));
  return [...properties.keys()].filter((each) => !taken.has(each));
}

function checkResult(
  call: CallExpression,
  found: Schema | undefined,
  scope: StaticScope,
  expected: Schema | undefined,
  label: string,
): void {
  if (!found || !expected || isCompatible(found, expected)) return;
  const fix = expected.type.base === "string" ? stringFix(call, found, scope) : undefined;
  reportMismatch(call, found.type.name, scope, expected, label, fix);
}

function reportMismatch(
  expression: Expression,
  found: string,
  scope: StaticScope,
  expected: Schema,
  label: string,
  fix?: Fix,
): void {
  const call = expression.kind === "call" ? `"$${expression.name}" returns` : "Found";
  scope.model.report.error("TOSCA_VALUE_TYPE", expression.at, {
    what: `Cannot use this value as ${label}: it must be of the type "${expected.type.name}"`,
    why: `${call} a value of the type "${found}"; values are not converted`,
    fix: fix ??
      `Give a value of the type "${expected.type.name}", or change one of the two types`,
  });
}

/**
 * Whether a value of the schema `found` may be valid for `wanted`. Compares base types; scalar and complex types must
 * also be related by derivation.
 */
export function isCompatible(found: Schema, wanted: Schema): boolean {
  const [one, two] = [found.type, wanted.type];
  if (one.base !== two.base) {
    if (one.base === "map" && one.isBuiltIn && !found.entry) return two.base === "complex";
    return one.base === "integer" && two.base === "float";
  }
  if (one.base === "scalar" || one.base === "complex") {
    return one.derivesFrom(two) || two.derivesFrom(one);
  }
  if (one.base === "list" || one.base === "map") {
    return !found.entry || !wanted.entry || isCompatible(found.entry, wanted.entry);
  }
  return true;
}

/** Infers the type of an expression, if possible, and checks the calls in the expression. */
export function infer(expression: Expression, scope: StaticScope): Schema | undefined {
  if (expression.kind === "call") return inferCall(expression, scope);
  if (expression.kind === "list") {
    expression.items.forEach((each) => infer(each, scope));
    return { type: scope.model.builtIn("list"), clauses: [] };
  }
  if (expression.kind === "map") {
    expression.entries.forEach(({ key, value }) => (infer(key, scope), infer(value, scope)));
    return { type: scope.model.builtIn("map"), clauses: [] };
  }
  const { value } = expression;
  const base: Base | undefined = typeof value === "bigint"
    ? "integer"
    : typeof value === "boolean"
    ? "boolean"
    : typeof value === "string"
    ? "string"
    : value === null
    ? "nil"
    : "float";
  return scope.model.builtIn(base).schema;
}

function inferCall(call: CallExpression, scope: StaticScope): Schema | undefined {
  if (graphFunctions.includes(call.name)) {
    for (const each of call.args) if (each.kind !== "literal") infer(each, scope);
    return checkGraphCall(call, scope);
  }
  const builtIn = builtInFunctions.get(call.name);
  if (builtIn) return inferBuiltIn(call, builtIn, scope);
  const custom = findFunction(scope, call.name);
  if (!custom) return void reportUnknown(call, scope);
  const found = call.args.map((each) => ({ each, schema: infer(each, scope) }));
  const fitting = custom.signatures.find((signature) => {
    const { args, optional, isVariadic } = signature;
    const wanted = [...args, ...optional];
    if (found.length < args.length) return false;
    if (found.length > wanted.length && !isVariadic) return false;
    return found.every(({ each, schema }, index) => {
      const want = wanted[Math.min(index, wanted.length - 1)];
      if (!want) return true;
      if (isConstant(each)) return conforms(each, want, scope);
      return !schema || isCompatible(schema, want);
    });
  });
  if (!fitting) {
    scope.model.report.error("TOSCA_ARGUMENTS", call.at, {
      what: `Cannot call "$${call.name}" with these arguments`,
      why:
        `None of its ${custom.signatures.length} signatures takes ${found.length} arguments of the types ${
          formatNames(found.map(({ schema }) => schema?.type.name ?? "unknown"))
        }`,
      fix: `Its definition is at ${custom.key.source.file}:${
        custom.key.source.position(custom.key.start, custom.key.end).line
      }`,
    });
  }
  return fitting?.result;
}

/**
 * Whether a constant matches a schema, including its validation clauses, because signatures may differ only in
 * validation.
 */
function conforms(expression: Expression, wanted: Schema, scope: StaticScope): boolean {
  return scope.model.report.quietly(() => {
    const datum = evaluate(expression, scope);
    return datum !== undefined && conform(datum, wanted, scope, "the argument") !== undefined;
  });
}

function inferBuiltIn(
  call: CallExpression,
  builtIn: BuiltIn,
  scope: StaticScope,
): Schema | undefined {
  const { model } = scope;
  const { args } = call;
  const schemas = args.map((each) => infer(each, scope));
  if (
    !call.hasList && args.length > 0 && builtIn.min > 1 || args.length < builtIn.min ||
    args.length > builtIn.max
  ) {
    const count = builtIn.min === builtIn.max
      ? `${builtIn.min}`
      : builtIn.max === Infinity
      ? `at least ${builtIn.min}`
      : `${builtIn.min} to ${builtIn.max}`;
    model.report.error("TOSCA_ARGUMENTS", call.at, {
      what: `Cannot call "$${call.name}" with ${args.length} argument${
        args.length === 1 ? "" : "s"
      }`,
      why: `It takes ${count}`,
      fix: countFix(call, builtIn),
    });
    return undefined;
  }
  const hasTyped = schemas.some((each, index) =>
    args[index].kind === "call" && each &&
    ["scalar", "version", "timestamp"].includes(each.type.base)
  );
  for (const [index, schema] of schemas.entries()) {
    const kind = builtIn.params[Math.min(index, builtIn.params.length - 1)];
    if (!schema || fitsKind(schema.type.base, kind)) continue;
    // A literal such as "1 GB" may turn out to be a scalar.
    const isText = args[index].kind === "literal" && schema.type.base === "string";
    if (isText && (kind === "quantity" || kind === "ordered")) continue;
    model.report.error("TOSCA_ARGUMENTS", args[index].at, {
      what: `Cannot call "$${call.name}" with a value of the type "${schema.type.name}"`,
      why: `Argument ${index} must be ${describeKind(kind)}`,
      fix: textKinds.includes(kind) && stringFix(args[index], schema, scope) ||
        "Pass a value of the required type; values are not converted",
    });
    return undefined;
  }
  if (builtIn.isUniform && !hasTyped) checkUniform(call, schemas, scope);
  if (call.name === "matches") checkPattern(call, scope);
  if (call.name === "join" && !checkJoined(args[0], scope)) return undefined;
  return resultOf(builtIn, schemas, scope);
}

/** The parameter kinds for which converting the argument to a string is a valid fix. */
const textKinds: readonly string[] = ["string", "text or list"];

function checkUniform(
  call: CallExpression,
  schemas: readonly (Schema | undefined)[],
  scope: StaticScope,
): void {
  const known = schemas.filter((each) => each !== undefined);
  const odd = known.find((each) => !isCompatible(each, known[0]) && !isCompatible(known[0], each));
  if (!odd) return;
  scope.model.report.error("TOSCA_ARGUMENTS", call.at, {
    what: `Cannot call "$${call.name}" with values of different types`,
    why: `One is of the type "${known[0].type.name}", another of "${odd.type.name}"`,
    fix: "Compare and combine values of one type; they are not converted",
  });
}

/** Checks that all items of a literal list passed to `$join` are strings. */
function checkJoined(list: Expression, scope: StaticScope): boolean {
  if (list.kind !== "list") return true;
  const odd = new Map<Expression, Schema>();
  for (const each of list.items) {
    const schema = infer(each, scope);
    if (schema && !fitsKind(schema.type.base, "string")) odd.set(each, schema);
  }
  if (odd.size === 0) return true;
  const [[first, { type }]] = odd;
  scope.model.report.error("TOSCA_ARGUMENTS", odd.size === 1 ? first.at : list.at, {
    what: `Cannot join a value of the type "${type.name}"`,
    why: "Only strings can be joined",
    fix: stringsFix(list.items, odd, scope) ?? "Give strings; values are not converted",
  });
  return false;
}

function checkPattern(call: CallExpression, scope: StaticScope): void {
  const pattern = call.args[1];
  if (pattern?.kind !== "literal" || typeof pattern.value !== "string") return;
  try {
    compilePattern(pattern.value);
  } catch (error) {
    if (!(error instanceof EvaluationError)) throw error;
    scope.model.report.error("TOSCA_EVALUATION", pattern.at, {
      what: 'Cannot use "$matches" with this pattern',
      why: error.why,
      fix: "Patterns have the syntax of RE2, which has no look-around and no back-references",
    });
  }
}

function resultOf(
  builtIn: BuiltIn,
  schemas: readonly (Schema | undefined)[],
  scope: StaticScope,
): Schema | undefined {
  switch (builtIn.result) {
    case "first":
      return schemas[0] && { ...schemas[0], clauses: [] };
    case "boolean":
    case "integer":
    case "string":
    case "float":
      return scope.model.builtIn(builtIn.result).schema;
    default:
      return undefined;
  }
}

function reportUnknown(call: CallExpression, scope: StaticScope): void {
  const at = call.at.kind === "map" ? call.at.entries[0].key : call.at;
  const written = stringOf(at) ?? "";
  const suggestion = () => {
    const { functions, model, toscaFile } = scope;
    const names = [...builtInFunctions.keys(), ...graphFunctions, ...functions?.keys() ?? []];
    const near = nearest(call.name, [
      ...names,
      ...model.names.visibleNames(toscaFile, "functions", call.name),
    ]);
    // Preserve a suffix that makes the key unique within its map, as in `$text$2`.
    const rest = written.slice(call.name.length + 1);
    return near === undefined ? undefined : suggestCorrection(written, `$${near}${rest}`);
  };
  for (const each of call.args) infer(each, scope);
  const isMisspelt = successors[call.name] ??
    nearest(call.name, [...builtInFunctions.keys(), ...graphFunctions]);
  if (!isMisspelt && scope.model.names.mayBeMissing(scope.toscaFile, call.name)) return;
  scope.model.report.error("TOSCA_FUNCTION_UNKNOWN", at, {
    what: `Cannot find the function "$${call.name}"`,
    why: "TOSCA does not define it, and neither this file nor its imports do",
    fix: successors[call.name] ?? suggestion() ??
      `Define it under "functions"; for a string that begins with $, write "$$${call.name}"`,
  });
}
