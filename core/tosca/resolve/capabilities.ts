import type { CapabilityDefinition } from "../read/capability.ts";
import type { Entries, Entry } from "../read/grammar.ts";
import { reportRefinedType } from "./interfaces.ts";
import type {
  CapabilitySlot,
  CapabilityType,
  Model,
  NodeType,
  Property,
  RelationshipType,
  ToscaFile,
} from "./model.ts";
import { describedBy, resolveAttributes, resolveProperties } from "./properties.ts";
import { resolveValidTypes } from "./valid_types.ts";

interface CapabilitiesOptions {
  readonly inherited?: ReadonlyMap<string, CapabilitySlot>;
  readonly owner: string;
  /** Whether unknown capabilities may be inherited from an unresolved ancestor. */
  readonly isOpen: boolean;
}

/** Resolves the capabilities of a node type, with inherited capabilities first. */
export function resolveCapabilities(
  model: Model,
  toscaFile: ToscaFile,
  own: Entries<CapabilityDefinition> | undefined,
  options: CapabilitiesOptions,
): ReadonlyMap<string, CapabilitySlot> {
  const slots = new Map(options.inherited);
  for (const entry of own?.values() ?? []) {
    slots.set(
      entry.name,
      resolveCapability(model, toscaFile, entry, slots.get(entry.name), options),
    );
  }
  return slots;
}

function resolveCapability(
  model: Model,
  toscaFile: ToscaFile,
  entry: Entry<CapabilityDefinition>,
  inherited: CapabilitySlot | undefined,
  { owner, isOpen }: CapabilitiesOptions,
): CapabilitySlot {
  const { name, key, value: definition } = entry;
  const label = `capability "${name}" of ${owner}`;
  const type = resolveType(model, toscaFile, entry, inherited, label, isOpen);
  const isSame = inherited !== undefined && inherited.type === type;
  const refines = type?.label ?? "the capability type";
  const properties = type ? withRefinements(type.properties, inherited?.properties) : undefined;
  const attributes = type ? withRefinements(type.attributes, inherited?.attributes) : undefined;
  const common = {
    owner: label,
    isOpen: !type || type.mayInheritMore,
    ...(type && !type.isPartial ? { refines } : {}),
  };
  const lists = { owner: label };
  return {
    name,
    key,
    type,
    ...describedBy(definition, inherited),
    properties: resolveProperties(model, toscaFile, definition.properties, {
      inherited: properties,
      ...common,
    }),
    attributes: resolveAttributes(model, toscaFile, definition.attributes, {
      inherited: attributes,
      properties,
      ...common,
    }),
    validSources: resolveValidTypes<NodeType>(
      model,
      toscaFile,
      definition.valid_source_node_types,
      {
        ...lists,
        keyname: "valid_source_node_types",
        sections: ["node_types"],
        inherited: isSame && !definition.valid_source_node_types
          ? inherited.validSources
          : type?.validSources,
      },
    ),
    validRelationships: resolveValidTypes<RelationshipType>(
      model,
      toscaFile,
      definition.valid_relationship_types,
      {
        ...lists,
        keyname: "valid_relationship_types",
        sections: ["relationship_types"],
        inherited: isSame && !definition.valid_relationship_types
          ? inherited.validRelationships
          : type?.validRelationships,
      },
    ),
  };
}

function resolveType(
  model: Model,
  toscaFile: ToscaFile,
  entry: Entry<CapabilityDefinition>,
  inherited: CapabilitySlot | undefined,
  label: string,
  isOpen: boolean,
): CapabilityType | undefined {
  const written = entry.value.type;
  if (!written) {
    const { at } = entry.value;
    if (!inherited && !isOpen && !(at.kind === "map" && at.entry("type"))) {
      model.report.error("TOSCA_KEYNAME_MISSING", entry.key, {
        what: `Cannot read ${label}: the mandatory keyname "type" is missing`,
        why: "It has no inherited capability to take the type from",
        fix: 'Add "type"',
      });
    }
    return inherited?.type;
  }
  const type = model.type("capability_types", toscaFile, written, label) as
    | CapabilityType
    | undefined;
  if (type && inherited?.type && !type.derivesFrom(inherited.type)) {
    reportRefinedType(model, written.node, label, inherited.type, type);
    return inherited.type;
  }
  return type;
}

/** Overlays a capability type's definitions with the refinements from the parent node type. */
function withRefinements(
  ofType: ReadonlyMap<string, Property>,
  refined: ReadonlyMap<string, Property> | undefined,
): ReadonlyMap<string, Property> {
  if (!refined) return ofType;
  return new Map([...ofType].map(([name, each]) => [name, refined.get(name) ?? each]));
}
