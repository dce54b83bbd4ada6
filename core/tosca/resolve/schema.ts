import type { YamlNode } from "../../yaml/mod.ts";
import { parseExpression } from "../read/expression.ts";
import { placeOf } from "../read/report.ts";
import type { Text } from "../read/scalars.ts";
import type { SchemaDefinition } from "../read/schema_definition.ts";
import type { Clause, DataType, Model, Schema, ToscaFile } from "./model.ts";

/** The keynames that schema, property, attribute and parameter definitions have in common. */
export interface SchemaParts {
  readonly at: YamlNode;
  /** Whether part of the definition failed to parse, which was already reported. */
  readonly isPartial?: boolean;
  readonly type?: Text;
  readonly validation?: YamlNode;
  readonly key_schema?: SchemaDefinition;
  readonly entry_schema?: SchemaDefinition;
}

/**
 * Resolves the schema of a definition, refining `inherited` if given. Reports a missing or unknown type and returns
 * `undefined`.
 */
export function resolveSchema(
  model: Model,
  toscaFile: ToscaFile,
  parts: SchemaParts,
  label: string,
  inherited?: Schema,
): Schema | undefined {
  const type = parts.type ? model.dataType(toscaFile, parts.type, label) : inherited?.type;
  if (!type) {
    if (!parts.type && !inherited && !hasKeyname(parts.at, "type") && !parts.isPartial) {
      reportNoType(model, parts.at, label);
    }
    return undefined;
  }
  if (type.isUnknown) return undefined;
  if (type.isAbstractScalar && parts.type) {
    model.report.error("TOSCA_SCALAR_TYPE", parts.type.node, {
      what: `Cannot give ${label} the type "scalar"`,
      why: "The type scalar is abstract and has no units",
      fix: "Use a data type that derives from scalar and defines units",
    });
    return undefined;
  }
  checkRefinedType(model, parts, type, label, inherited);
  const clauses = [
    ...inherited?.clauses ?? [],
    ...resolveClause(model, toscaFile, parts.validation),
  ];
  const isSameBase = inherited?.type.base === type.base;
  const key = resolveKey(model, toscaFile, parts, type, label, isSameBase ? inherited : undefined);
  const entry = resolveEntry(
    model,
    toscaFile,
    parts,
    type,
    label,
    isSameBase ? inherited : undefined,
  );
  const schema: Schema = { type, clauses, ...(key ? { key } : {}), ...(entry ? { entry } : {}) };
  for (const clause of clauses.slice(inherited?.clauses.length ?? 0)) {
    model.defer(() => model.checkClause(clause, schema, label));
  }
  return schema;
}

/** Parses a validation clause. Returns an empty list if the clause is absent or malformed. */
export function resolveClause(
  model: Model,
  toscaFile: ToscaFile,
  node: YamlNode | undefined,
): Clause[] {
  const expression = node && parseExpression(node, model.report);
  return expression ? [{ expression, toscaFile }] : [];
}

function checkRefinedType(
  model: Model,
  parts: SchemaParts,
  type: DataType,
  label: string,
  inherited: Schema | undefined,
): void {
  if (!inherited || !parts.type || type.derivesFrom(inherited.type)) return;
  model.report.error("TOSCA_REFINEMENT", parts.type.node, {
    what: `Cannot refine the type of ${label} from "${inherited.type.name}" to "${type.name}"`,
    why: `"${type.name}" does not derive from "${inherited.type.name}"` +
      (inherited.type.key ? ` (${placeOf(inherited.type.key)})` : ""),
    fix: `Keep the type, or use one that derives from "${inherited.type.name}"`,
  });
}

function resolveKey(
  model: Model,
  toscaFile: ToscaFile,
  parts: SchemaParts,
  type: DataType,
  label: string,
  inherited: Schema | undefined,
): Schema | undefined {
  if (!parts.key_schema) return inherited?.key ?? type.keySchema;
  const at = parts.key_schema.at;
  if (type.base !== "map") {
    model.report.error("TOSCA_SCHEMA", at.site ?? at, {
      what: `Cannot give ${label} a "key_schema": its type "${type.name}" is not a map`,
      fix: 'Remove "key_schema", or make the type a map',
    });
    return undefined;
  }
  const base = inherited?.key ?? type.keySchema;
  const schema = resolveSchema(model, toscaFile, parts.key_schema, `the keys of ${label}`, base);
  if (schema && schema.type.base !== "string") {
    model.report.error("TOSCA_SCHEMA", parts.key_schema.type?.node ?? at, {
      what: `Cannot give the keys of ${label} the type "${schema.type.name}"`,
      why: "Keys of maps are strings: key_schema must be string or derive from it",
      fix: "Use string or a data type that derives from it, and write the keys in quotes",
    });
    return undefined;
  }
  return schema;
}

function resolveEntry(
  model: Model,
  toscaFile: ToscaFile,
  parts: SchemaParts,
  type: DataType,
  label: string,
  inherited: Schema | undefined,
): Schema | undefined {
  const isCollection = type.base === "list" || type.base === "map";
  const base = inherited?.entry ?? type.entrySchema;
  if (parts.entry_schema) {
    if (isCollection) {
      return resolveSchema(model, toscaFile, parts.entry_schema, `the entries of ${label}`, base);
    }
    const at = parts.entry_schema.at;
    model.report.error("TOSCA_SCHEMA", at.site ?? at, {
      what: `Cannot give ${label} an "entry_schema": its type "${type.name}" is not a list or map`,
      fix: 'Remove "entry_schema", or make the type a list or map',
    });
    return undefined;
  }
  // For a user-defined collection type, the missing entry schema was already reported at the type's definition.
  const isReported = parts.isPartial || parts.type && !type.isBuiltIn ||
    hasKeyname(parts.at, "entry_schema");
  if (isCollection && !base && !isReported) {
    model.report.error("TOSCA_SCHEMA", parts.type?.node ?? parts.at, {
      what: `Cannot determine the entry type of ${label}: "entry_schema" is missing`,
      why: `"${type.name}" is a ${type.base}, so the type of its entries must be specified`,
      fix: 'Add "entry_schema: TYPE"',
    });
  }
  return base;
}

function reportNoType(model: Model, at: YamlNode, label: string): void {
  model.report.error("TOSCA_KEYNAME_MISSING", at.site ?? at, {
    what: `Cannot read the schema of ${label}: the mandatory keyname "type" is missing`,
    why: "It has no inherited schema to take the type from",
    fix: 'Add "type"',
  });
}

function hasKeyname(at: YamlNode, name: string): boolean {
  return at.kind === "map" && at.entry(name) !== undefined;
}
