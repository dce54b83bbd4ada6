import type { YamlNode } from "../../yaml/mod.ts";
import type { FunctionDefinition } from "../read/function_definition.ts";
import type { Entry } from "../read/grammar.ts";
import { placeOf, type Report } from "../read/report.ts";
import type { Text } from "../read/scalars.ts";
import { absentType } from "./absent_types.ts";
import { resolveFunction } from "./custom_function.ts";
import { builtInDataTypes, LazyDataType } from "./data_type.ts";
import { LazyInterfaceType } from "./interfaces.ts";
import type {
  AnyType,
  Base,
  Clause,
  CustomFunction,
  DataType,
  Evaluated,
  FoundDefinition,
  GraphArtifact,
  GraphScript,
  Model,
  Names,
  NodeType,
  Schema,
  ScopedValue,
  ToscaFile,
  TypeSection,
  ValueChecks,
} from "./model.ts";
import { NameResolver } from "./names.ts";
import { LazyNodeType } from "./node_type.ts";
import { LazyRelationshipType } from "./relationship_type.ts";
import { cacheOf } from "./resolved_cache.ts";
import {
  LazyArtifactType,
  LazyCapabilityType,
  LazyGroupType,
  LazyPolicyType,
} from "./simple_types.ts";

/** Implements `Model`: creates the type objects and reports invalid derivations. */
export class TypeResolver implements Model {
  readonly names: Names = new NameResolver();
  readonly artifacts: GraphArtifact[] = [];
  readonly scripts: GraphScript[] = [];
  readonly namedArtifacts = new Map<string, Set<string>>();
  readonly secretValues: string[] = [];
  readonly evaluating: Evaluated[] = [];
  previewDepth = 0;
  readonly #builtIn = builtInDataTypes();
  readonly #deferred: (() => void)[] = [];
  #checks: ValueChecks | undefined;

  constructor(readonly report: Report) {}

  /** Installs the value checks. Until they are installed, values are not checked. */
  set checks(checks: ValueChecks) {
    this.#checks = checks;
  }

  checkTypeValue(value: ScopedValue, schema: Schema, label: string): void {
    this.#checks?.checkTypeValue(value, schema, label);
  }

  checkClause(clause: Clause, schema: Schema, label: string): void {
    this.#checks?.checkClause(clause, schema, label);
  }

  defer(check: () => void): void {
    this.#deferred.push(check);
  }

  runDeferred(): void {
    for (let index = 0; index < this.#deferred.length; index++) this.#deferred[index]();
    this.#deferred.length = 0;
  }

  nameArtifact(node: string, name: string): void {
    const names = this.namedArtifacts.get(node);
    if (names) names.add(name);
    else this.namedArtifacts.set(node, new Set([name]));
  }

  builtIn(base: Base): DataType {
    return this.#builtIn.get(base)!;
  }

  dataType(
    toscaFile: ToscaFile,
    name: Text,
    label: string,
    child?: FoundDefinition,
  ): DataType | undefined {
    const builtIn = this.#builtIn.get(name.value);
    if (builtIn) return builtIn;
    return this.type("data_types", toscaFile, name, label, child) as DataType | undefined;
  }

  nodeType(toscaFile: ToscaFile, name: Text, label: string): NodeType | undefined {
    return this.type("node_types", toscaFile, name, label) as NodeType | undefined;
  }

  type(
    section: TypeSection,
    toscaFile: ToscaFile,
    name: Text,
    label: string,
    /** The type whose `derived_from` is being resolved. Its descendants are not suggested as corrections. */
    child?: FoundDefinition,
  ): AnyType | undefined {
    const found = this.names.find(toscaFile, section, name.value);
    if (found) return this.typeOf(section, found);
    this.names.reportUnknown(toscaFile, section, name, this.report, label, {
      absent: absentType(section, name.value),
      builtIn: section === "data_types" ? this.#builtInNames(child !== undefined) : [],
      isFit: (each) =>
        !child || !this.#derivesFrom(section, this.names.find(toscaFile, section, each), child),
    });
    return undefined;
  }

  /** Returns the built-in type names to suggest. The abstract type "scalar" is valid only as a parent. */
  #builtInNames(isParent: boolean): readonly string[] {
    return [...this.#builtIn.keys()].filter((each) => isParent || each !== "scalar");
  }

  /** Whether the definition `from` is `to` or derives from `to`. */
  #derivesFrom(
    section: TypeSection,
    from: FoundDefinition | undefined,
    to: FoundDefinition,
  ): boolean {
    for (let at = from, steps = 0; at && steps < depthMax; steps++) {
      if (at.entry === to.entry) return true;
      const parent: Text | undefined = at.entry.value.derived_from;
      at = parent && this.names.find(at.toscaFile, section, parent.value);
    }
    return false;
  }

  typeOf(section: TypeSection, { toscaFile, entry }: FoundDefinition): AnyType | undefined {
    const known = cacheOf(toscaFile).types.get(entry);
    if (known === "resolving") {
      this.#reportCycle(section, { toscaFile, entry });
      return undefined;
    }
    if (known) return known;
    // Resolve the most distant ancestor first, so that a long derivation chain cannot overflow the stack.
    for (const each of this.#unresolvedAncestry(section, { toscaFile, entry }).reverse()) {
      cacheOf(each.toscaFile).types.set(each.entry, this.#make(section, each));
    }
    return cacheOf(toscaFile).types.get(entry) as AnyType;
  }

  /** Returns a definition and its unresolved ancestors, nearest first, and marks them all as resolving. */
  #unresolvedAncestry(section: TypeSection, start: FoundDefinition): FoundDefinition[] {
    const line: FoundDefinition[] = [];
    for (let at: FoundDefinition | undefined = start; at;) {
      const { types } = cacheOf(at.toscaFile);
      if (types.has(at.entry)) break;
      types.set(at.entry, "resolving");
      line.push(at);
      const from: Text | undefined = at.entry.value.derived_from;
      const isBuiltIn: boolean = section === "data_types" && this.#builtIn.has(from?.value ?? "");
      at = from && !isBuiltIn ? this.names.find(at.toscaFile, section, from.value) : undefined;
    }
    return line;
  }

  #make(section: TypeSection, { toscaFile, entry }: FoundDefinition): AnyType {
    const from: Text | undefined = entry.value.derived_from;
    const label = `the parent of ${entry.name}`;
    const found = from &&
      (section === "data_types"
        ? this.dataType(toscaFile, from, label, { toscaFile, entry })
        : this.type(section, toscaFile, from, label, { toscaFile, entry }));
    const depth = found ? found.depth + 1 : 1;
    if (depth === depthMax + 1) this.#reportDepth(entry.name, from!);
    const parent = depth > depthMax ? undefined : found;
    const wasWritten = entry.value.at.kind === "map" && entry.value.at.entry("derived_from");
    const isPartial = (parent ? parent.isPartial : Boolean(wasWritten)) ||
      Boolean(entry.value.isPartial);
    const result = section === "data_types"
      ? new LazyDataType(this, toscaFile, entry, parent as DataType | undefined, isPartial)
      : new classes[section](this, section, toscaFile, entry, parent as never, isPartial);
    result.depth = depth;
    return result;
  }

  #reportDepth(name: string, from: Text): void {
    this.report.error("TOSCA_LIMIT", from.node, {
      what:
        `Cannot derive "${name}" from "${from.value}": it would have more than ${depthMax} ancestors`,
      why: "The processor limits the length of derivation chains",
      fix: "Derive from a more distant ancestor to shorten the chain",
    });
  }

  #reportCycle(section: TypeSection, start: FoundDefinition): void {
    const names = [start.entry.name];
    const places: YamlNode[] = [start.entry.key];
    let at: FoundDefinition | undefined = start;
    for (let steps = 0; steps < 1_000; steps++) {
      const from: Text | undefined = at.entry.value.derived_from;
      at = from && this.names.find(at.toscaFile, section, from.value);
      if (!at) break;
      names.push(at.entry.name);
      if (at.entry === start.entry) break;
      places.push(at.entry.key);
    }
    const from: Text = start.entry.value.derived_from;
    this.report.error("TOSCA_TYPE_CYCLE", from.node, {
      what: `Cannot derive "${start.entry.name}" from itself`,
      why: `The cycle is ${shortened(names).join(" → ")} (${
        shortened(places.map(placeOf)).join(", ")
      })`,
      fix: 'Remove "derived_from" from one of these types',
    });
  }

  function(toscaFile: ToscaFile, name: string): CustomFunction | undefined {
    const found = this.names.find(toscaFile, "functions", name);
    return found && this.functionOf(found.toscaFile, found.entry);
  }

  functionOf(toscaFile: ToscaFile, entry: Entry<FunctionDefinition>): CustomFunction {
    const known = cacheOf(toscaFile).functions.get(entry);
    if (known) return known;
    const result = resolveFunction(this, toscaFile, entry);
    cacheOf(toscaFile).functions.set(entry, result);
    return result;
  }
}

/** The maximum length of a derivation chain. */
const depthMax = 1_000;

/** Replaces the middle of a long list with an ellipsis. */
function shortened(texts: readonly string[]): readonly string[] {
  return texts.length <= 16 ? texts : [...texts.slice(0, 8), "…", ...texts.slice(-4)];
}

const classes = {
  artifact_types: LazyArtifactType,
  capability_types: LazyCapabilityType,
  interface_types: LazyInterfaceType,
  relationship_types: LazyRelationshipType,
  node_types: LazyNodeType,
  group_types: LazyGroupType,
  policy_types: LazyPolicyType,
} as const;
