import type { YamlNode } from "../../yaml/mod.ts";
import { type Entries, type Entry, formatNames } from "../read/grammar.ts";
import type { NodeTemplateDefinition } from "../read/node_template.ts";
import { type Fix, suggestName, suggestNearest } from "../read/suggestions.ts";
import type { RelationshipTemplateDefinition } from "../read/relationship.ts";
import { placeOf } from "../read/report.ts";
import type { Text } from "../read/scalars.ts";
import type { ServiceTemplateDefinition } from "../read/service_template.ts";
import type {
  CustomFunction,
  Model,
  NodeType,
  Parameter,
  RelationshipType,
  ToscaFile,
} from "./model.ts";

/** A resolved node template, with `copy` applied. */
export interface Template {
  readonly name: string;
  readonly key: YamlNode;
  readonly toscaFile: ToscaFile;
  readonly definition: NodeTemplateDefinition;
  /** `undefined` if the node type is unknown, which was already reported. */
  readonly type: NodeType | undefined;
  readonly directives: readonly ("create" | "select" | "substitute")[];
}

/** A resolved relationship template, with `copy` applied. */
export interface RelationshipTemplate {
  readonly name: string;
  readonly key: YamlNode;
  readonly definition: RelationshipTemplateDefinition;
  readonly type: RelationshipType | undefined;
}

/** Resolves the node templates of a service template. */
export function readTemplates(
  model: Model,
  toscaFile: ToscaFile,
  written: Entries<NodeTemplateDefinition> | undefined,
): ReadonlyMap<string, Template> {
  const templates = new Map<string, Template>();
  for (const entry of written?.values() ?? []) {
    const definition = withCopy(model, entry, written!, "node template");
    const label = `node template "${entry.name}"`;
    templates.set(entry.name, {
      name: entry.name,
      key: entry.key,
      toscaFile,
      definition,
      type: definition.type && model.nodeType(toscaFile, definition.type, label),
      directives: readDirectives(model, definition.directives, label),
    });
  }
  return templates;
}

/** Resolves the relationship templates of a service template. */
export function readRelationshipTemplates(
  model: Model,
  toscaFile: ToscaFile,
  written: Entries<RelationshipTemplateDefinition> | undefined,
): ReadonlyMap<string, RelationshipTemplate> {
  const templates = new Map<string, RelationshipTemplate>();
  for (const entry of written?.values() ?? []) {
    const definition = withCopy(model, entry, written!, "relationship template");
    const label = `relationship template "${entry.name}"`;
    const type = definition.type &&
      model.type("relationship_types", toscaFile, definition.type, label);
    templates.set(entry.name, {
      name: entry.name,
      key: entry.key,
      definition,
      type: type as RelationshipType | undefined,
    });
  }
  return templates;
}

/** Keynames whose maps merge by key when a template copies another. */
const merged = ["properties", "attributes", "capabilities", "interfaces", "artifacts"] as const;

/**
 * Applies a template's `copy` keyname (TOSCA 2.0, sections 7.2 and 7.4). Maps are merged one level deep, and all other
 * values replace the copied values.
 */
function withCopy<D extends { readonly copy?: Text; readonly at: YamlNode }>(
  model: Model,
  entry: Entry<D>,
  all: Entries<D>,
  noun: string,
): D {
  const { copy } = entry.value;
  if (!copy) return entry.value;
  const complain = (why: string, fix?: Fix) => {
    model.report.error("TOSCA_COPY", copy.node, {
      what: `Cannot copy "${copy.value}" to ${noun} "${entry.name}"`,
      why,
      ...(fix ? { fix } : {}),
    });
    return entry.value;
  };
  const source = all.get(copy.value);
  if (!source) {
    return complain(
      `There is no ${noun} "${copy.value}"; there are ${formatNames(all.keys())}`,
      suggestNearest(copy.value, all.keys()),
    );
  }
  if (source === entry) return complain("It would copy itself", "Name another template");
  if (source.value.copy) {
    return complain(
      `"${copy.value}" is itself a copy (${placeOf(source.value.copy.node)})`,
      `Copy "${source.value.copy.value}" instead`,
    );
  }
  return overlay(source.value, entry.value);
}

function overlay<D extends object>(under: D, over: D): D {
  const result = { ...under } as Record<string, unknown>;
  for (const [name, value] of Object.entries(over)) {
    if (value === undefined) continue;
    const below = result[name];
    const isMerged = (merged as readonly string[]).includes(name) && below instanceof Map;
    result[name] = isMerged ? new Map([...below, ...value as Map<string, unknown>]) : value;
  }
  return result as D;
}

const directives = ["create", "select", "substitute"] as const;

function readDirectives(
  model: Model,
  written: readonly Text[] | undefined,
  label: string,
): readonly (typeof directives)[number][] {
  if (!written || written.length === 0) return ["create"];
  const known: (typeof directives)[number][] = [];
  for (const each of written) {
    const directive = directives.find((name) => name === each.value);
    if (directive) {
      known.push(directive);
      continue;
    }
    const successor = { selectable: "select", substitutable: "substitute" }[each.value];
    model.report.error("TOSCA_DIRECTIVE", each.node, {
      what: `Cannot use the directive "${each.value}" of ${label}`,
      why: successor
        ? "It belongs to an earlier TOSCA, not to 2.0"
        : `The directives are ${formatNames(directives)}`,
      fix: successor ? suggestName(successor) : suggestNearest(each.value, directives),
    });
  }
  return known.length > 0 ? known : ["create"];
}

/** A resolved service template, before instantiation. */
export interface ServiceParts {
  readonly model: Model;
  readonly toscaFile: ToscaFile;
  readonly definition: ServiceTemplateDefinition;
  readonly templates: ReadonlyMap<string, Template>;
  readonly relationshipTemplates: ReadonlyMap<string, RelationshipTemplate>;
  /** The service template's inputs. */
  readonly parameters: ReadonlyMap<string, Parameter>;
  readonly outputs: ReadonlyMap<string, Parameter>;
  readonly functions: ReadonlyMap<string, CustomFunction>;
}
