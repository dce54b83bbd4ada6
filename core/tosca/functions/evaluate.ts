import { Redactor } from "../../base/mod.ts";
import { Call, valueToJson } from "../../clout/mod.ts";
import type { CallExpression, Expression } from "../read/expression.ts";
import type { Schema } from "../resolve/model.ts";
import { baseOf, coerceLiteral } from "./coerce.ts";
import {
  type Content,
  Datum,
  type DatumEntry,
  DatumList,
  DatumMap,
  formatDatum,
  hasDeferredCall,
  toValue,
} from "./datum.ts";
import {
  type BuiltIn,
  builtInFunctions,
  describeKind,
  EvaluationError,
  fitsKind,
  graphFunctions,
} from "./library/mod.ts";
import { nativeFunction } from "./native_functions.ts";
import { findFunction, type Scope } from "./scope.ts";

/**
 * Evaluates an expression. On failure, reports the problem at the call and returns `undefined`.
 *
 * A call that depends on runtime values is deferred, with its arguments evaluated as far as possible. `expected` guides
 * the parsing of literals: `{ $sum: [ 1 GB, 2 GB ] }` adds sizes only if a size is expected.
 */
export function evaluate(
  expression: Expression,
  scope: Scope,
  expected?: Schema,
): Datum | undefined {
  switch (expression.kind) {
    case "literal":
      return scope.replacements?.get(expression) ?? new Datum(expression.value, expression.at);
    case "list": {
      const items: Datum[] = [];
      for (const each of expression.items) {
        const item = evaluate(each, scope, expected?.entry);
        if (!item) return undefined;
        items.push(item);
      }
      return new Datum(new DatumList(items), expression.at);
    }
    case "map": {
      const entries: DatumEntry[] = [];
      for (const each of expression.entries) {
        const key = evaluate(each.key, scope);
        const value = evaluate(each.value, scope, expectedField(expected, key));
        if (!key || !value) return undefined;
        entries.push({ key, value });
      }
      return new Datum(new DatumMap(entries), expression.at);
    }
    case "call":
      return evaluateCall(expression, scope, expected);
  }
}

function expectedField(expected: Schema | undefined, key: Datum | undefined): Schema | undefined {
  if (!expected || !key || typeof key.content !== "string") return undefined;
  return expected.entry ?? expected.type.properties.get(key.content)?.schema;
}

function evaluateCall(
  call: CallExpression,
  scope: Scope,
  expected: Schema | undefined,
): Datum | undefined {
  if (call.name === "value" && scope.value) return selectValue(call, scope);
  const builtIn = builtInFunctions.get(call.name);
  const args = evaluateArguments(call, scope, builtIn ? expected : undefined, builtIn);
  if (!args) return undefined;
  if (call.name === "value") return void reportContext(call, scope);
  if (graphFunctions.includes(call.name)) {
    return scope.graph ? scope.graph.call(call, args) : deferred(call, args);
  }
  const custom = builtIn ? undefined : findFunction(scope, call.name);
  if (!builtIn && !custom) return undefined; // Already reported by the static check.
  const shortcut = builtIn && shortCircuit(call.name, args);
  if (shortcut !== undefined) {
    return new Datum(shortcut, call.at, scope.model.builtIn("boolean").schema);
  }
  if (call.name === "token" && refuseSecretToken(call, args, scope)) return undefined;
  if (args.some(hasDeferredCall)) return deferred(call, args, custom?.signatures[0]?.result);
  if (builtIn) return run(call, builtIn, args, scope, expected);
  const own = nativeFunction(call.name, custom!);
  if (own) return new Datum(own(args), call.at, scope.model.builtIn("string").schema);
  return deferred(call, args, custom!.signatures[0]?.result);
}

/** Reports `$token` on a text with a secret input, because redaction would not recognise a part of the value. */
function refuseSecretToken(
  call: CallExpression,
  [text]: readonly Datum[],
  { model }: Scope,
): boolean {
  if (text === undefined || model.secretValues.length === 0) return false;
  const written = JSON.stringify(valueToJson(toValue(text)));
  if (new Redactor(model.secretValues).text(written) === written) return false;
  model.report.error("TOSCA_EVALUATION", call.at, {
    what: 'Cannot evaluate "$token": its text contains a secret input',
    why: "A part of a secret value cannot be hidden in plans and messages",
    fix: 'Use one input for each part, and combine the parts with "$concat"',
  });
  return true;
}

function evaluateArguments(
  call: CallExpression,
  scope: Scope,
  expected: Schema | undefined,
  builtIn: BuiltIn | undefined,
): Datum[] | undefined {
  const args: Datum[] = [];
  for (const each of call.args) {
    const inner = builtIn?.result === "first" || builtIn?.result === "any" ? expected : undefined;
    const arg = evaluate(each, scope, inner);
    if (!arg) return undefined;
    args.push(arg);
  }
  return args;
}

/** Short-circuits `$and` and `$or`: one argument can decide the result even if other arguments are deferred. */
function shortCircuit(name: string, args: readonly Datum[]): boolean | undefined {
  if (name === "and" && args.some(({ content }) => content === false)) return false;
  if (name === "or" && args.some(({ content }) => content === true)) return true;
}

function run(
  call: CallExpression,
  builtIn: BuiltIn,
  args: readonly Datum[],
  scope: Scope,
  expected: Schema | undefined,
): Datum | undefined {
  if (args.length < builtIn.min || args.length > builtIn.max) return undefined; // Already reported by the static check.
  const aligned = coerceArguments(args, expected);
  for (const [index, arg] of aligned.entries()) {
    const kind = builtIn.params[Math.min(index, builtIn.params.length - 1)];
    const base = baseOf(arg);
    if (!base || fitsKind(base, kind)) continue;
    if (scope.model.report.hasErrorIn(call.at)) return undefined;
    scope.model.report.error("TOSCA_ARGUMENTS", arg.at ?? call.at, {
      what: `Cannot call "$${call.name}" with ${formatDatum(arg)}`,
      why: `Argument ${index} must be ${describeKind(kind)}`,
    });
    return undefined;
  }
  try {
    return new Datum(builtIn.run(aligned), call.at, resultSchema(builtIn, aligned, scope));
  } catch (error) {
    if (!(error instanceof EvaluationError)) throw error;
    if (scope.model.report.hasErrorIn(call.at)) return undefined;
    scope.model.report.error("TOSCA_EVALUATION", call.at, {
      what: `Cannot evaluate "$${call.name}": ${error.why}`,
      why: `The arguments are ${aligned.map((each) => formatDatum(each)).join(", ")}`,
    });
    return undefined;
  }
}

/**
 * Coerces string literals to the scalar, version or timestamp type of another argument, or to the expected scalar type.
 */
function coerceArguments(
  args: readonly Datum[],
  expected: Schema | undefined,
): readonly Datum[] {
  const typed = args.find(({ schema }) =>
    schema && ["scalar", "version", "timestamp"].includes(schema.type.base)
  )?.schema;
  const model = typed ?? (expected?.type.base === "scalar" ? expected : undefined);
  if (!model) return args;
  return args.map((arg) =>
    typeof arg.content === "string" && !arg.schema
      ? coerceLiteral(arg, model) ?? arg
      : coerceItems(arg, model)
  );
}

/** Coerces the literals inside a list argument, as in `$valid_values: [ $value, [ 1 GB, 2 GB ] ]`. */
function coerceItems(arg: Datum, model: Schema): Datum {
  if (!(arg.content instanceof DatumList) || arg.schema) return arg;
  const items = arg.content.items.map((each) =>
    typeof each.content === "string" && !each.schema ? coerceLiteral(each, model) ?? each : each
  );
  return new Datum(new DatumList(items), arg.at);
}

function resultSchema(builtIn: BuiltIn, args: readonly Datum[], scope: Scope): Schema | undefined {
  switch (builtIn.result) {
    case "first":
      return args[0]?.schema && { ...args[0].schema, clauses: [] };
    case "any":
      return args.find(({ schema }) => schema?.type.base === "scalar")?.schema;
    case "boolean":
    case "integer":
    case "string":
    case "float":
      return scope.model.builtIn(builtIn.result).schema;
  }
}

/** Returns a call in deferred form, to be evaluated at run time. */
export function deferred(call: CallExpression, args: readonly Datum[], schema?: Schema): Datum {
  return new Datum(new Call(call.name, args.map(toValue)), call.at, schema);
}

/** Evaluates `$value`. Any arguments select a nested part of the validated value. */
function selectValue(call: CallExpression, scope: Scope): Datum | undefined {
  let at: Datum = scope.value!;
  for (const each of call.args) {
    const key = evaluate(each, scope);
    if (!key) return undefined;
    const inner = selectNested(at, key.content);
    if (!inner) {
      scope.model.report.error("TOSCA_PATH", each.at, {
        what: `Cannot find ${formatDatum(key)} in the validated value`,
        why: `The value is ${formatDatum(at)}`,
      });
      return undefined;
    }
    at = inner;
  }
  return at;
}

/** Returns an entry of a list by index, or of a map by key. */
export function selectNested(datum: Datum, key: Content): Datum | undefined {
  const { content } = datum;
  if (content instanceof DatumList && typeof key === "bigint") return content.items[Number(key)];
  if (content instanceof DatumMap) {
    return content.entries.find((each) => each.key.content === key)?.value;
  }
}

function reportContext(call: CallExpression, scope: Scope): void {
  scope.model.report.error("TOSCA_CONTEXT", call.at, {
    what: 'Cannot use "$value" here',
    why: "It refers to the validated value, which exists only in validation clauses",
    fix: 'Use "$get_property" or "$get_input"',
  });
}
