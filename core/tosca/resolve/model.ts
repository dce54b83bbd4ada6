import type { YamlNode } from "../../yaml/mod.ts";
import type { ArtifactDefinition } from "../read/artifact.ts";
import type { FunctionDefinition } from "../read/function_definition.ts";
import type { Entry } from "../read/grammar.ts";
import { placeOf, type Report } from "../read/report.ts";
import type { Text } from "../read/scalars.ts";
import { absentType } from "./absent_types.ts";
import { type CustomFunction, resolveFunction } from "./custom_function.ts";
import { type Base, builtInDataTypes, DataType } from "./data_type.ts";
import { InterfaceType } from "./interfaces.ts";
import type { ToscaFile } from "./load_files.ts";
import { type FoundDefinition, Names, type TypeSection } from "./names.ts";
import { NodeType } from "./node_type.ts";
import type { ScopedValue } from "./properties.ts";
import { RelationshipType } from "./relationship_type.ts";
import type { Clause, Schema } from "./schema.ts";
import { ArtifactType, CapabilityType, GroupType, PolicyType } from "./simple_types.ts";

/** A resolved TOSCA type of any kind. `section` distinguishes the kinds. */
export type AnyType =
  | ArtifactType
  | CapabilityType
  | DataType
  | GroupType
  | InterfaceType
  | NodeType
  | PolicyType
  | RelationshipType;

/** An artifact of a node in the compiled graph. */
export interface GraphArtifact {
  /** The id of the node that has the artifact. */
  readonly node: string;
  readonly name: string;
  /** The artifact's file as it appears in the Clout: a path from the package root, or a URL. */
  readonly file: string;
  readonly label: string;
  readonly definition: ArtifactDefinition;
  /** Whether the artifact is an archive to extract, as indicated by `khutulun.unpacked` in its type's metadata. */
  readonly isUnpacked: boolean;
}

/** A value that is being evaluated, with the details needed to report a dependency cycle. */
export interface Evaluated {
  readonly label: string;
  readonly expression: { readonly at: YamlNode } | undefined;
}

/** Callbacks for checking values and expressions, which the `check/` phase implements. */
export interface ValueChecks {
  checkTypeValue(value: ScopedValue, schema: Schema, label: string): void;
  checkClause(clause: Clause, schema: Schema, label: string): void;
}

/**
 * Resolves types and functions on first use and caches them in their files. Unchanged files keep the types of earlier
 * runs.
 *
 * Types are identified by their definition: two definitions with equal content are different types (TOSCA 2.0, section
 * 5.1).
 */
export class Model {
  readonly names = new Names();
  /** The artifacts of all nodes in the compiled graph. */
  readonly artifacts: GraphArtifact[] = [];
  /** The names of the artifacts that values refer to, keyed by node id. */
  readonly namedArtifacts = new Map<string, Set<string>>();
  /** The stack of values that are being evaluated, used to detect cycles. */
  readonly evaluating: Evaluated[] = [];
  /** The nesting depth of provisional evaluations (see `LazyValue.preview`). */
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

  /** Defers a check until the types that are being resolved are complete. */
  defer(check: () => void): void {
    this.#deferred.push(check);
  }

  /** Runs the deferred checks, including any checks that they defer. */
  runDeferred(): void {
    for (let index = 0; index < this.#deferred.length; index++) this.#deferred[index]();
    this.#deferred.length = 0;
  }

  /** Records that a value refers to an artifact. */
  nameArtifact(node: string, name: string): void {
    const names = this.namedArtifacts.get(node);
    if (names) names.add(name);
    else this.namedArtifacts.set(node, new Set([name]));
  }

  builtIn(base: Base): DataType {
    return this.#builtIn.get(base)!;
  }

  /** Resolves the name of a built-in or user-defined data type. Reports an unknown name. */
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

  /** Resolves a type name in a file. Reports an unknown name. */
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

  /** Resolves a type definition. Reports a derivation cycle and returns `undefined`. */
  typeOf(section: TypeSection, { toscaFile, entry }: FoundDefinition): AnyType | undefined {
    const known = toscaFile.types.get(entry);
    if (known === "resolving") {
      this.#reportCycle(section, { toscaFile, entry });
      return undefined;
    }
    if (known) return known;
    // Resolve the most distant ancestor first, so that a long derivation chain cannot overflow the stack.
    for (const each of this.#unresolvedAncestry(section, { toscaFile, entry }).reverse()) {
      each.toscaFile.types.set(each.entry, this.#make(section, each));
    }
    return toscaFile.types.get(entry) as AnyType;
  }

  /** Returns a definition and its unresolved ancestors, nearest first, and marks them all as resolving. */
  #unresolvedAncestry(section: TypeSection, start: FoundDefinition): FoundDefinition[] {
    const line: FoundDefinition[] = [];
    for (let at: FoundDefinition | undefined = start; at && !at.toscaFile.types.has(at.entry);) {
      at.toscaFile.types.set(at.entry, "resolving");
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
      ? new DataType(this, toscaFile, entry, parent as DataType | undefined, isPartial)
      : new classes[section](this, section, toscaFile, entry, parent as never, isPartial);
    result.depth = depth;
    return result;
  }

  #reportDepth(name: string, from: Text): void {
    this.report.error("TOSCA_LIMIT", from.node, {
      what:
        `Cannot derive "${name}" from "${from.value}": it would have more than ${depthMax} ancestors`,
      why: "Types that derive from each other in so long a line are not processed",
      fix: "Derive from a type further up",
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
      why: `The circle is ${shortened(names).join(" → ")} (${
        shortened(places.map(placeOf)).join(", ")
      })`,
      fix: 'Remove "derived_from" from one of them',
    });
  }

  /** Resolves the name of a custom function in a file. Returns `undefined` if the function is not defined. */
  function(toscaFile: ToscaFile, name: string): CustomFunction | undefined {
    const found = this.names.find(toscaFile, "functions", name);
    return found && this.functionOf(found.toscaFile, found.entry);
  }

  functionOf(toscaFile: ToscaFile, entry: Entry<FunctionDefinition>): CustomFunction {
    const known = toscaFile.functions.get(entry);
    if (known) return known;
    const result = resolveFunction(this, toscaFile, entry);
    toscaFile.functions.set(entry, result);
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
  artifact_types: ArtifactType,
  capability_types: CapabilityType,
  interface_types: InterfaceType,
  relationship_types: RelationshipType,
  node_types: NodeType,
  group_types: GroupType,
  policy_types: PolicyType,
} as const;
