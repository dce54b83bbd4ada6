import { Float, nearest } from "../../base/mod.ts";
import { Call, Scalar } from "../../clout/mod.ts";
import type { YamlNode } from "../../yaml/mod.ts";
import { parseExpression } from "../read/expression.ts";
import { formatNames } from "../read/grammar.ts";
import {
  type Fix,
  suggestBoolean,
  type Suggestion,
  suggestNearest,
  suggestString,
  suggestText,
} from "../read/suggestions.ts";
import { placeOf } from "../read/report.ts";
import type { Clause, DataType, Schema } from "../resolve/model.ts";
import { readScalar } from "../resolve/scalar_units.ts";
import {
  type Content,
  Datum,
  type DatumEntry,
  DatumList,
  DatumMap,
  describeDatum,
  formatDatum,
  hasDeferredCall,
} from "./datum.ts";
import { explainEarlierForm } from "./earlier_forms.ts";
import { evaluate } from "./evaluate.ts";
import { builtInFunctions, graphFunctions } from "./library/mod.ts";
import { type Scope, textOf } from "./scope.ts";
import { base64Length, readTimestamp, readVersion } from "./text_types.ts";
import { describeClauses } from "./describe_schema.ts";
import { warnUnchecked } from "./unchecked_clause.ts";

/**
 * Validates a value against a schema and returns the converted value. Applies TOSCA's implicit conversions (integer to
 * float, string to scalar), fills in the defaults of complex types, and runs the validation clauses.
 *
 * Reports a mismatch at the value and returns `undefined`. Deferred calls are accepted, with a warning for their validation clauses.
 */
export function conform(
  datum: Datum,
  schema: Schema,
  scope: Scope,
  label: string,
): Datum | undefined {
  if (datum.content instanceof Call) {
    for (const clause of [...schema.type.clauses, ...schema.clauses]) {
      warnUnchecked(clause, datum, scope, label);
    }
    return new Datum(datum.content, datum.at, schema);
  }
  if (depth >= depthMax) return void reportDepth(datum, scope);
  depth++;
  let typed: Datum | undefined;
  try {
    typed = shape(datum, schema, scope, label);
  } finally {
    depth--;
  }
  if (!typed || !checkNumberType(typed, schema, scope, label)) return undefined;
  const clauses = [...schema.type.clauses, ...schema.clauses];
  return clauses.every((clause) => passes(clause, typed, scope, label)) ? typed : undefined;
}

/** The maximum nesting depth of a value. Parsed values cannot reach it, but defaults can expand to further defaults. */
const depthMax = 250;

let depth = 0;

function reportDepth({ at }: Datum, { model }: Scope): void {
  if (!at || model.report.hasErrorIn(at)) return;
  model.report.error("TOSCA_LIMIT", at, {
    what: `Cannot complete a value: defaults are nested more than ${depthMax} levels deep`,
    why: "The processor limits the nesting depth of values",
    fix: "Remove one of the defaults",
  });
}

function shape(datum: Datum, schema: Schema, scope: Scope, label: string): Datum | undefined {
  switch (schema.type.base) {
    case "list":
      return shapeList(datum, schema, scope, label);
    case "map":
      return shapeMap(datum, schema, scope, label);
    case "complex":
      return shapeComplex(datum, schema, scope, label);
    default: {
      const content = shapePrimitive(datum, schema.type);
      if (content instanceof TypeMismatch) return void report(datum, schema, scope, label, content);
      return new Datum(content, datum.at, schema);
    }
  }
}

/** The reason why a value does not match its type, with an optional fix. */
class TypeMismatch {
  constructor(readonly why: string, readonly fix?: Fix) {}
}

function shapePrimitive(datum: Datum, type: DataType): Content | TypeMismatch {
  const { content } = datum;
  const found = (fix?: Fix) =>
    new TypeMismatch(`Found ${describeDatum(datum)}: ${formatDatum(datum)}`, fix);
  switch (type.base) {
    case "string":
      if (typeof content === "string") return content;
      return new TypeMismatch(
        `Found ${describeDatum(datum)}: ${formatDatum(datum)}; values are not converted`,
        suggestString(literalNodeOf(datum)),
      );
    case "integer":
      if (typeof content !== "bigint") {
        return content instanceof Float
          ? new TypeMismatch(
            `Found a float: ${content}; floats are not converted to integers`,
            Number.isSafeInteger(content.value) ? suggestText(String(content.value)) : undefined,
          )
          : found(offerNumber(datum, /^[-+]?(0|[1-9]\d{0,17})$/));
      }
      return BigInt.asIntN(64, content) === content
        ? content
        : new TypeMismatch(`${content} does not fit into 64 bits`);
    case "float":
      if (content instanceof Float) return content;
      return typeof content === "bigint"
        ? new Float(Number(content))
        : found(offerNumber(datum, /^[-+]?(0|[1-9]\d{0,17})(\.\d+)?$/));
    case "boolean":
      if (typeof content === "boolean") return content;
      return new TypeMismatch(
        `Found ${describeDatum(datum)}: ${formatDatum(datum)}`,
        literalNodeOf(datum) && suggestBoolean(content) ||
          "Write true or false, in lower case and without quotes",
      );
    case "nil":
      return content === null ? null : new TypeMismatch(
        `Found ${describeDatum(datum)}: ${formatDatum(datum)}`,
        suggestText("null"),
      );
    case "scalar":
      return shapeScalar(datum, type);
    default:
      return shapeText(datum, type);
  }
}

/** Returns the YAML scalar that literally contains a value, or `undefined` if the value was computed or passed in. */
function literalNodeOf({ at, content }: Datum): YamlNode | undefined {
  if (at?.kind !== "scalar") return undefined;
  // Compare numerically: inputs from a file pass through JSON, which turns 1.0 into 1.
  const [one, other] = [at.value, content].map((each) =>
    each instanceof Float ? each.value : typeof each === "bigint" ? Number(each) : undefined
  );
  return at.value === content || one !== undefined && Object.is(one, other) ? at : undefined;
}

/**
 * Suggests removing the quotes around a number. Numbers with leading zeros, such as `0644`, are excluded because they
 * may be octal.
 */
function offerNumber(datum: Datum, pattern: RegExp): Suggestion | undefined {
  const { content } = datum;
  const isNumber = typeof content === "string" && pattern.test(content) && literalNodeOf(datum);
  return isNumber ? suggestText(content) : undefined;
}

function shapeText(datum: Datum, type: DataType): Content | TypeMismatch {
  const { content } = datum;
  if (typeof content !== "string") {
    const at = literalNodeOf(datum);
    const isVersion = type.base === "version" && at &&
      readVersion(at.source.text.slice(at.start, at.end).trim());
    return new TypeMismatch(
      `Found ${describeDatum(datum)}: ${formatDatum(datum)}`,
      isVersion ? suggestString(at) : undefined,
    );
  }
  if (type.base === "bytes" && base64Length(content) === undefined) {
    return new TypeMismatch(`${formatDatum(datum)} is not base64`);
  }
  if (type.base === "timestamp" && !readTimestamp(content)) {
    return new TypeMismatch(
      `${formatDatum(datum)} is not an RFC 3339 timestamp`,
      "Write 2025-07-22T10:00:00Z, or with an offset such as +02:00",
    );
  }
  if (type.base === "version" && !readVersion(content)) {
    return new TypeMismatch(
      `${formatDatum(datum)} is not of the form major.minor[.fix[.qualifier[-build]]]`,
    );
  }
  return content;
}

function shapeScalar(datum: Datum, type: DataType): Content | TypeMismatch {
  const { units } = type;
  if (!units) return datum.content; // The scalar type is invalid, which was already reported.
  const { content } = datum;
  if (content instanceof Scalar) {
    return content.unit === units.canonical
      ? content
      : new TypeMismatch(`Found a scalar in "${content.unit}", which is of another type`);
  }
  if (typeof content !== "string") {
    return new TypeMismatch(
      `Found ${describeDatum(datum)}: ${formatDatum(datum)}`,
      `Write a number, a space and one of the units ${formatNames(units.multipliers.keys())}`,
    );
  }
  const read = readScalar(content, units);
  return read instanceof Scalar ? read : new TypeMismatch(read.why, read.fix);
}

function shapeList(datum: Datum, schema: Schema, scope: Scope, label: string): Datum | undefined {
  const { content, at } = datum;
  if (!(content instanceof DatumList)) {
    return void report(
      datum,
      schema,
      scope,
      label,
      new TypeMismatch(`Found ${describeDatum(datum)}: ${formatDatum(datum)}`),
    );
  }
  const { entry } = schema;
  if (!entry) return new Datum(content, at, schema);
  const items = content.items.map((each, index) =>
    conform(each, entry, scope, `${label}[${index}]`)
  );
  return items.includes(undefined)
    ? undefined
    : new Datum(new DatumList(items as Datum[]), at, schema);
}

function shapeMap(datum: Datum, schema: Schema, scope: Scope, label: string): Datum | undefined {
  const { content, at } = datum;
  if (!(content instanceof DatumMap)) {
    return void report(
      datum,
      schema,
      scope,
      label,
      new TypeMismatch(`Found ${describeDatum(datum)}: ${formatDatum(datum)}`),
    );
  }
  const keySchema = schema.key ?? scope.model.builtIn("string").schema;
  const entries: DatumEntry[] = [];
  for (const { key, value } of content.entries) {
    const goodKey = conform(key, keySchema, scope, `the key ${formatDatum(key)} of ${label}`);
    const goodValue = schema.entry
      ? conform(value, schema.entry, scope, `${label}.${key.content}`)
      : value;
    if (goodKey && goodValue) entries.push({ key: goodKey, value: goodValue });
  }
  if (entries.length < content.entries.length) return undefined;
  return new Datum(new DatumMap(entries), at, schema);
}

function shapeComplex(
  datum: Datum,
  schema: Schema,
  scope: Scope,
  label: string,
): Datum | undefined {
  const { content, at } = datum;
  // A function may return a value of a derived type. Use that type, to keep its additional properties.
  const type = datum.schema?.type.derivesFrom(schema.type) ? datum.schema.type : schema.type;
  if (!(content instanceof DatumMap)) {
    return void report(
      datum,
      schema,
      scope,
      label,
      new TypeMismatch(`Found ${describeDatum(datum)}: ${formatDatum(datum)}`),
    );
  }
  let isGood = true;
  const given = new Map<string, DatumEntry>();
  for (const entry of content.entries) {
    const name = String(entry.key.content);
    if (type.properties.has(name)) given.set(name, entry);
    else if (!type.isPartial) {
      isGood = false;
      scope.model.report.error("TOSCA_UNDEFINED", entry.key.at ?? at!, {
        what: `Cannot set "${name}" in ${label}: ${type.label} has no such property`,
        why: `It has ${formatNames(type.properties.keys())}${
          type.key ? ` (${placeOf(type.key)})` : ""
        }`,
        fix: suggestNearest(name, unsetPropertyNames(type, content)) ?? "Remove it",
      });
    }
  }
  const entries: DatumEntry[] = [];
  const unknown = content.entries.map(({ key }) => String(key.content)).filter((name) =>
    !type.properties.has(name)
  );
  for (const property of type.properties.values()) {
    const entry = given.get(property.name);
    const inner = `${label}.${property.name}`;
    if (entry && property.fixed) {
      isGood = false;
      scope.model.report.error("TOSCA_FIXED", entry.key.at ?? at!, {
        what: `Cannot set "${property.name}" in ${label}: its value is fixed`,
        why: `It is fixed by ${property.owner} (${placeOf(property.key)})`,
        fix: "Remove it here",
      });
      continue;
    }
    const key = entry?.key ?? new Datum(property.name, at);
    const value = entry?.value ?? defaultValueOf(property, scope);
    if (!value) {
      if (property.isRequired && property.schema) {
        isGood = false;
        // Skip a required property that appears to be misspelt: the misspelling was already reported.
        const isMisspelt = nearest(property.name, unknown) !== undefined;
        if (!isMisspelt) reportMissing(datum, type, property, scope, label);
      }
      continue;
    }
    const good = property.schema ? conform(value, property.schema, scope, inner) : value;
    if (good) entries.push({ key, value: good });
    else isGood = false;
  }
  return isGood ? new Datum(new DatumMap(entries), at, schema) : undefined;
}

/** Returns the names of the data type's properties that a value does not set. */
function unsetPropertyNames({ properties }: DataType, { entries }: DatumMap): readonly string[] {
  const taken = new Set(entries.map(({ key }) => key.content));
  return [...properties.keys()].filter((each) => !taken.has(each));
}

function defaultValueOf(
  property: {
    fixed?: { node: YamlNode; toscaFile: Scope["toscaFile"] };
    default?: { node: YamlNode; toscaFile: Scope["toscaFile"] };
  },
  scope: Scope,
): Datum | undefined {
  const sited = property.fixed ?? property.default;
  const expression = sited && parseExpression(sited.node, scope.model.report);
  return expression && evaluate(expression, { ...scope, toscaFile: sited.toscaFile });
}

function reportMissing(
  datum: Datum,
  type: DataType,
  property: { readonly name: string; readonly key: YamlNode },
  scope: Scope,
  label: string,
): void {
  if (!datum.at) return;
  scope.model.report.error("TOSCA_PROPERTY_MISSING", datum.at.site ?? datum.at, {
    what: `Cannot complete ${label}: "${property.name}" is missing`,
    why: `${type.label.charAt(0).toUpperCase()}${type.label.slice(1)} requires it (${
      placeOf(property.key)
    })`,
    fix: `Add "${property.name}"`,
    topic: property.name,
  });
}

function report(
  datum: Datum,
  schema: Schema,
  scope: Scope,
  label: string,
  misfit: TypeMismatch,
): void {
  const { type } = schema;
  if (!datum.at) return;
  if (datum.content === null && datum.at.alias) return; // The alias has no anchor, which was already reported.
  const kind = type.isBuiltIn ? articled(type.name) : `a "${type.name}"`;
  const written = textOf(datum.at);
  if (type.base === "string" && /^\{\{!* ?\w+ ?\}\}$/.test(written)) {
    return scope.model.report.error("TOSCA_VALUE_TYPE", datum.at, {
      what: `Cannot use ${written} as ${label}: it must be ${kind}`,
      why: "Without quotes, YAML reads the braces as a map",
      fix: suggestText(JSON.stringify(written)),
    });
  }
  scope.model.report.error("TOSCA_VALUE_TYPE", datum.at, {
    what: `Cannot use ${formatDatum(datum, 40)} as ${label}: it must be ${kind}`,
    why: misfit.why,
    fix: callFix(datum) ?? misfit.fix ?? kindFixes[type.base] ?? "Write a value of that type",
    ...explainEarlierForm(datum.at, type.base === "boolean"),
  });
}

const kindFixes: Readonly<Record<string, string>> = {
  string: "Write a string, in quotes if it looks like a number or boolean",
  integer: "Write a whole number, without quotes and decimal point",
  float: "Write a number, without quotes",
  list: "Write [ … ], or each entry on a line of its own with a dash",
  map: "Write { KEY: VALUE }, or each key on a line of its own",
  complex: "Write a map with its fields",
  bytes: "Write base64, in quotes",
  version: 'Write a version such as "1.0", in quotes',
};

/**
 * Suggests adding `$` to a map whose only key is a function name, which was the call syntax of earlier TOSCA versions.
 */
function callFix({ content }: Datum): string | undefined {
  if (!(content instanceof DatumMap) || content.entries.length !== 1) return undefined;
  const name = String(content.entries[0].key.content);
  const isFunction = builtInFunctions.has(name) || graphFunctions.includes(name);
  return isFunction ? `Write "$${name}" to call the function: { $${name}: … }` : undefined;
}

function articled(name: string): string {
  return /^[aeiou]/.test(name) ? `an ${name}` : `a ${name}`;
}

/** Validates a scalar's number against the scalar type's `data_type` (TOSCA 2.0, section 9.1.2.2). */
function checkNumberType(typed: Datum, schema: Schema, scope: Scope, label: string): boolean {
  const { content } = typed;
  const number = schema.type.units?.number;
  if (!(content instanceof Scalar) || !number || number.isBuiltIn) return true;
  const inner = new Datum(content.number, typed.at, number.schema);
  return number.clauses.every((clause) => passes(clause, inner, scope, label));
}

/** Whether a value satisfies a validation clause. Deferred values pass. */
export function passes(clause: Clause, datum: Datum, scope: Scope, label: string): boolean {
  if (hasDeferredCall(datum)) {
    warnUnchecked(clause, datum, scope, label);
    return true;
  }
  const { expression } = clause;
  const result = evaluate(expression, { ...scope, toscaFile: clause.toscaFile, value: datum });
  if (!result) return false;
  if (result.content !== false) return true;
  // An error in the clause itself was already reported, so do not also reject the value.
  if (scope.model.report.hasErrorIn(expression.at)) return true;
  if (datum.at) {
    scope.model.report.error("TOSCA_VALIDATION", datum.at, {
      what: `Cannot use ${formatDatum(datum, 40)} as ${label}: it is not allowed`,
      why: `Allowed: ${describeClauses([clause]).join(", ")} (${placeOf(expression.at)})`,
      fix: "Write a value that is allowed",
    });
  }
  return false;
}
