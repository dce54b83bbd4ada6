import { SourceText, YamlMap } from "../../yaml/mod.ts";
import type { DataTypeDefinition } from "../read/data_type.ts";
import type { Entry } from "../read/grammar.ts";
import { inheritedBy } from "./inherited.ts";
import type {
  Base,
  Clause,
  DataType,
  Model,
  Property,
  ScalarUnits,
  Schema,
  ToscaFile,
} from "./model.ts";
import { resolveProperties } from "./properties.ts";
import { resolveUnits } from "./scalar_units.ts";
import { resolveClause, resolveSchema } from "./schema.ts";
import { LazyType } from "./type_base.ts";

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

export class LazyDataType extends LazyType<DataTypeDefinition> implements DataType {
  declare readonly section: "data_types";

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

  get isAbstractScalar(): boolean {
    return this.isBuiltIn && this.base === "scalar";
  }

  get isUnknown(): boolean {
    if (this.above) return this.above.isUnknown;
    return this.mayInheritMore && !this.isBuiltIn && !this.definition.properties?.size;
  }

  get properties(): ReadonlyMap<string, Property> {
    return this.#properties ??= this.base === "complex" && this.toscaFile
      ? resolveProperties(this.model, this.toscaFile, this.definition.properties, {
        inherited: inheritedBy(this, this.above?.properties, "properties"),
        owner: this.label,
        isOpen: this.mayInheritMore,
      })
      : new Map();
  }

  get clauses(): readonly Clause[] {
    return this.#clauses ??= [
      ...this.above?.clauses ?? [],
      ...(this.toscaFile
        ? resolveClause(this.model, this.toscaFile, this.definition.validation)
        : []),
    ];
  }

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
    return [base, new LazyDataType(undefined, undefined, entry, undefined, false, base)];
  }));
}
