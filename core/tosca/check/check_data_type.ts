import type { YamlNode } from "../../yaml/mod.ts";
import type { Expression } from "../read/expression.ts";
import type { DataType, Model, Property } from "../resolve/model.ts";

/** Reports a data type whose name is reserved for a built-in type (TOSCA 2.0, section 9.1). */
export function checkReserved(model: Model, name: string, key: YamlNode): void {
  const reserved = [
    "string",
    "integer",
    "float",
    "boolean",
    "bytes",
    "nil",
    "timestamp",
    "scalar",
    "version",
    "list",
    "map",
  ];
  if (!reserved.includes(name)) return;
  model.report.error("TOSCA_TYPE_RESERVED", key, {
    what: `Cannot define the data type "${name}"`,
    why: "It is the name of a built-in data type",
    fix: "Give it another name",
  });
}

/** Checks that the keynames of a data type are consistent with each other (TOSCA 2.0, sections 9.1.2.2 and 9.2). */
export function checkDataType(model: Model, type: DataType): void {
  const { definition, base } = type;
  if (type.isUnknown) return;
  const site = (name: string) =>
    definition.at.kind === "map" ? definition.at.entry(name)?.key : undefined;
  const complain = (name: string, why: string, fix: string) => {
    const at = site(name);
    if (!at) return;
    model.report.error(
      base === "scalar" || name === "units" ? "TOSCA_SCALAR_TYPE" : "TOSCA_DATA_TYPE_FORM",
      at,
      {
        what: `Cannot have "${name}" in ${type.label}`,
        why,
        fix,
      },
    );
  };
  if (base === "complex") checkComplex(model, type);
  else {
    complain(
      "properties",
      `It derives from the built-in type "${base}", which cannot have properties`,
      'Remove "properties", or "derived_from"',
    );
  }
  if (base !== "scalar" && !type.isPartial) {
    for (const name of ["units", "prefixes", "canonical_unit", "data_type"]) {
      if (!site(name)) continue;
      complain(
        name,
        "This keyname is valid only in types that derive from scalar",
        'Write "derived_from: scalar", or remove it',
      );
      break;
    }
  }
  const isCollection = base === "list" || base === "map";
  if (!isCollection) {
    complain(
      "entry_schema",
      "Only lists and maps have entries",
      "Remove it, or derive from list or map",
    );
  }
  if (base !== "map") {
    complain("key_schema", "Only maps have keys", "Remove it, or derive from map");
  }
  void [type.properties, type.units, type.keySchema, type.entrySchema];
  for (const clause of type.clauses) {
    if (
      clause.toscaFile === type.toscaFile && isOwnClause(clause.expression, definition.validation)
    ) {
      model.defer(() => model.checkClause(clause, type.schema, type.label));
    }
  }
}

function isOwnClause(expression: Expression, validation: YamlNode | undefined): boolean {
  return expression.at === validation;
}

function checkComplex(model: Model, type: DataType): void {
  const { definition } = type;
  const { at } = definition;
  const wroteProperties = at.kind === "map" && at.entry("properties");
  const wroteParent = at.kind === "map" && at.entry("derived_from");
  const wasRead = definition.properties ?? definition.derived_from;
  if (!wroteProperties && !wroteParent && !wasRead) {
    model.report.error("TOSCA_DATA_TYPE_FORM", type.key!, {
      what: `Cannot determine the structure of ${type.label}`,
      why: 'It has neither "derived_from" nor "properties"',
      fix: 'Add "derived_from: string" (or another type), or "properties"',
    });
    return;
  }
  if (
    wroteProperties && definition.properties?.size === 0 && wroteProperties.value.kind === "map" &&
    wroteProperties.value.entries.length === 0
  ) {
    model.report.error("TOSCA_DATA_TYPE_FORM", wroteProperties.key, {
      what: `Cannot have an empty "properties" in ${type.label}`,
      why: "If a data type has the properties keyname, it must define at least one property",
      fix: 'Add a property, or remove "properties"',
    });
  }
  reportInfinite(model, type);
}

/** A stack frame of the cycle search: a data type and its unvisited properties. */
interface CycleFrame {
  readonly type: DataType;
  readonly open: Property[];
  /** The name of the property that the search is visiting. */
  name: string;
}

/** The data types that the cycle search has already entered. */
const visitedTypes = new WeakSet<DataType>();

/**
 * Reports data types that contain themselves through required properties without defaults. Such types have no finite
 * value.
 */
function reportInfinite(model: Model, start: DataType): void {
  if (visitedTypes.has(start)) return;
  visitedTypes.add(start);
  const stack: CycleFrame[] = [{ type: start, open: requiredComplexProperties(start), name: "" }];
  while (stack.length > 0) {
    const last = stack[stack.length - 1];
    const property = last.open.shift();
    if (!property) {
      stack.pop();
      continue;
    }
    last.name = property.name;
    const { type } = property.schema!;
    const at = stack.findIndex((each) => each.type === type);
    if (at >= 0) reportContainmentCycle(model, stack.slice(at));
    else if (!visitedTypes.has(type)) {
      visitedTypes.add(type);
      stack.push({ type, open: requiredComplexProperties(type), name: "" });
    }
  }
}

/** Returns the properties of a type that are required, have no default, and have a complex type. */
function requiredComplexProperties(type: DataType): Property[] {
  return [...type.properties.values()].filter(({ schema, isRequired, default: fallback }) =>
    isRequired && !fallback && schema?.type.base === "complex"
  );
}

function reportContainmentCycle(model: Model, found: readonly CycleFrame[]): void {
  const cycle = rotateToFirst(found);
  const [{ type }] = cycle;
  const names = cycle.slice(0, shownMax).map((each) => `${each.type.name}.${each.name}`);
  if (cycle.length > names.length) names.push("…");
  model.report.error("TOSCA_DATA_TYPE_INFINITE", type.key!, {
    what: `Cannot create a value of ${type.label}: it contains itself`,
    why: `The cycle is ${[...names, type.name].join(" → ")}`,
    fix: 'Set "required: false" on one of the properties in the cycle, or make it a list',
  });
}

/** Rotates a cycle to start at the type that comes first in the file. The cycle is reported at that type. */
function rotateToFirst(cycle: readonly CycleFrame[]): readonly CycleFrame[] {
  let first = 0;
  for (const [index, { type: { key } }] of cycle.entries()) {
    const best = cycle[first].type.key!;
    if (key!.source === best.source && key!.start < best.start) first = index;
  }
  return [...cycle.slice(first), ...cycle.slice(0, first)];
}

/** The maximum number of types that a cycle message lists. */
const shownMax = 12;
