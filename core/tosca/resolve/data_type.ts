import { SourceText, YamlMap } from "../../yaml/mod.ts";
import type { DataTypeDefinition } from "../read/data_type.ts";
import type { Entry } from "../read/grammar.ts";
import { inheritedBy } from "./inherited.ts";
import type { ToscaFile } from "./load_files.ts";
import type { Model } from "./model.ts";
import { type Property, resolveProperties } from "./properties.ts";
import { resolveUnits, type ScalarUnits } from "./scalar_units.ts";
import { type Clause, resolveClause, resolveSchema, type Schema } from "./schema.ts";
import { TypeBase } from "./type_base.ts";

/** The built-in type at the root of a data type's derivation chain, or `complex` for a type with properties. */
export type Base =
  | "string"
  | "integer"
  | "float"
  | "boolean"
  | "bytes"
  | "nil"
  | "timestamp"
  | "scalar"
  | "version"
  | "list"
  | "map"
  | "complex";

const builtInBases: readonly Base[] = [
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

/** A data type (TOSCA 2.0, section 9): built in, or defined in a file. */
export class DataType extends TypeBase<DataTypeDefinition> {
  readonly base: Base;
  readonly isBuiltIn: boolean;
  #properties: ReadonlyMap<string, Property> | undefined;
  #clauses: readonly Clause[] | undefined;
  #units: { value: ScalarUnits | undefined } | undefined;
  #schemas: { key?: Schema; entry?: Schema } | undefined;

  constructor(
    model: Model | undefined,
    toscaFile: ToscaFile | undefined,
    entry: Entry<DataTypeDefinition>,
    parent: DataType | undefined,
    isPartial: boolean,
    builtIn?: Base,
  ) {
    super(model, "data_types", toscaFile, entry, parent, isPartial);
    this.isBuiltIn = builtIn !== undefined;
    this.base = builtIn ?? parent?.base ?? "complex";
  }

  /** Whether this is the abstract type `scalar`, which has no values of its own. */
  get isAbstractScalar(): boolean {
    return this.isBuiltIn && this.base === "scalar";
  }

  /** Whether the type's structure is unknown because of an already reported error. */
  get isUnknown(): boolean {
    if (this.above) return this.above.isUnknown;
    return this.mayInheritMore && !this.isBuiltIn && !this.definition.properties?.size;
  }

  /** The properties of a complex type, with inherited properties first. */
  get properties(): ReadonlyMap<string, Property> {
    return this.#properties ??= this.base === "complex" && this.toscaFile
      ? resolveProperties(this.model, this.toscaFile, this.definition.properties, {
        inherited: inheritedBy(this, this.above?.properties, "properties"),
        owner: this.label,
        isOpen: this.mayInheritMore,
      })
      : new Map();
  }

  /** Validation clauses of the type and its ancestors, ancestors first. */
  get clauses(): readonly Clause[] {
    return this.#clauses ??= [
      ...this.above?.clauses ?? [],
      ...(this.toscaFile
        ? resolveClause(this.model, this.toscaFile, this.definition.validation)
        : []),
    ];
  }

  /** The units of a scalar type, or `undefined` if the units are invalid. */
  get units(): ScalarUnits | undefined {
    this.#units ??= {
      value: this.base === "scalar" && this.toscaFile ? resolveUnits(this.model, this) : undefined,
    };
    return this.#units.value;
  }

  get keySchema(): Schema | undefined {
    return this.#resolveSchemas().key;
  }

  get entrySchema(): Schema | undefined {
    return this.#resolveSchemas().entry;
  }

  /** The schema of this type without additional constraints. */
  get schema(): Schema {
    const { key, entry } = this.#resolveSchemas();
    return { type: this, clauses: [], ...(key ? { key } : {}), ...(entry ? { entry } : {}) };
  }

  #resolveSchemas(): { key?: Schema; entry?: Schema } {
    if (this.#schemas) return this.#schemas;
    this.#schemas = {}; // Set early, to stop the recursion if a schema refers to its own type.
    const parent = this.above;
    if ((this.base === "list" || this.base === "map") && this.toscaFile && parent) {
      const { at, key_schema, entry_schema, isPartial } = this.definition;
      const inherited: Schema = { ...parent.schema, type: parent };
      const parts = { at, key_schema, entry_schema, ...(isPartial ? { isPartial } : {}) };
      const result = resolveSchema(this.model, this.toscaFile, parts, this.label, inherited);
      this.#schemas = { key: result?.key, entry: result?.entry };
    }
    return this.#schemas;
  }
}

let builtIns: ReadonlyMap<string, DataType> | undefined;

/** Returns the built-in data types by name. All runs share these instances, because cached types refer to them. */
export function builtInDataTypes(): ReadonlyMap<string, DataType> {
  return builtIns ??= new Map(builtInBases.map((base) => {
    const at = new YamlMap([], new SourceText("built in", "{}"), 0, 2);
    const entry: Entry<DataTypeDefinition> = { name: base, key: at, value: { at } };
    return [base, new DataType(undefined, undefined, entry, undefined, false, base)];
  }));
}
