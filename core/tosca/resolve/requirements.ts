import { stringOf, type YamlNode, YamlScalar } from "../../yaml/mod.ts";
import { parseExpression } from "../read/expression.ts";
import { type Entry, formatNames } from "../read/grammar.ts";
import { placeOf } from "../read/report.ts";
import type { RelationshipDefinition, RequirementDefinition } from "../read/requirement.ts";
import { reportRefinedType, resolveInterfaces } from "./interfaces.ts";
import type {
  CapabilityType,
  CountRange,
  InterfaceSlot,
  Model,
  NodeType,
  Property,
  RelationshipSlot,
  RelationshipType,
  Requirement,
  ToscaFile,
  ValidTypes,
} from "./model.ts";
import { describedBy, resolveAttributes, resolveProperties } from "./properties.ts";
import { allowsType } from "./valid_types.ts";

/** Resolves the requirements of a node type, with inherited requirements first. */
export function resolveRequirements(
  model: Model,
  toscaFile: ToscaFile,
  own: readonly Entry<RequirementDefinition>[] | undefined,
  options: { readonly inherited?: ReadonlyMap<string, Requirement>; readonly owner: NodeType },
): ReadonlyMap<string, Requirement> {
  const requirements = new Map(options.inherited);
  const seen = new Map<string, YamlNode>();
  for (const entry of own ?? []) {
    const first = seen.get(entry.name);
    if (first) {
      model.report.error("YAML_DUPLICATE_KEY", entry.key, {
        what: `Cannot define the requirement "${entry.name}" twice in ${options.owner.label}`,
        why: `It is defined first at ${placeOf(first)}`,
        fix: 'Rename one, or use "count_range" for several relationships',
      });
      continue;
    }
    seen.set(entry.name, entry.key);
    const inherited = requirements.get(entry.name);
    const result = resolveRequirement(model, toscaFile, entry, inherited, options.owner);
    requirements.set(entry.name, result);
    model.defer(() => checkFits(model, result, entry.value));
  }
  return requirements;
}

function resolveRequirement(
  model: Model,
  toscaFile: ToscaFile,
  entry: Entry<RequirementDefinition>,
  inherited: Requirement | undefined,
  owner: NodeType,
): Requirement {
  const { name, key, value: definition } = entry;
  const label = `requirement "${name}" of ${owner.label}`;
  const isOpen = owner.mayInheritMore;
  if (!inherited && !isOpen) checkMandatory(model, entry, label);
  const node = resolveNode(model, toscaFile, definition, inherited, label);
  const capability = resolveCapability(model, toscaFile, definition, inherited, node.value, label);
  const relationship = resolveRelationship(
    model,
    toscaFile,
    definition.relationship,
    inherited?.relationship,
    inherited !== undefined || isOpen,
    label,
  );
  const filter = definition.node_filter && parseExpression(definition.node_filter, model.report);
  return {
    name,
    key,
    at: definition.at,
    owner,
    capability: capability.type,
    capabilityName: capability.name,
    node: node.value,
    relationship: relationship.value,
    filters: [
      ...inherited?.filters ?? [],
      ...(filter ? [{ expression: filter, toscaFile }] : []),
    ],
    count: resolveCount(model, definition.count_range, inherited, label),
    isPartial: Boolean(definition.isPartial) || node.isUnknown || capability.isUnknown ||
      relationship.isUnknown ||
      !inherited && !definition.capability,
    ...describedBy(definition, inherited),
  };
}

/** Checks that a new requirement definition has `relationship` and `capability`. Only refinements may omit them. */
function checkMandatory(model: Model, entry: Entry<RequirementDefinition>, label: string): void {
  const { at, isShort, isPartial } = entry.value;
  if (isShort || at.kind !== "map" || isPartial) return;
  for (const name of ["relationship", "capability"] as const) {
    if (entry.value[name] || at.entry(name)) continue;
    model.report.error("TOSCA_KEYNAME_MISSING", entry.key, {
      what: `Cannot read ${label}: the mandatory keyname "${name}" is missing`,
      why: "It has no inherited requirement to take this keyname from",
      fix: `Add "${name}" with the name of a ${name} type`,
    });
  }
}

function resolveNode(
  model: Model,
  toscaFile: ToscaFile,
  definition: RequirementDefinition,
  inherited: Requirement | undefined,
  label: string,
): { value: NodeType | undefined; isUnknown: boolean } {
  if (!definition.node) return { value: inherited?.node, isUnknown: false };
  const node = model.nodeType(toscaFile, definition.node, `the target of ${label}`);
  if (node && inherited?.node && !node.derivesFrom(inherited.node)) {
    reportRefinedType(model, definition.node.node, `the target of ${label}`, inherited.node, node);
  }
  return { value: node, isUnknown: !node };
}

function resolveCapability(
  model: Model,
  toscaFile: ToscaFile,
  definition: RequirementDefinition,
  inherited: Requirement | undefined,
  node: NodeType | undefined,
  label: string,
): { type: CapabilityType | undefined; name: string | undefined; isUnknown: boolean } {
  const written = definition.capability;
  if (!written) {
    return { type: inherited?.capability, name: inherited?.capabilityName, isUnknown: false };
  }
  const slot = node?.capabilities.get(written.value);
  if (slot) {
    if (inherited?.capabilityName && inherited.capabilityName !== written.value) {
      model.report.error("TOSCA_COUNT_RANGE", written.node, {
        what:
          `Cannot change the capability of ${label} from "${inherited.capabilityName}" to "${written.value}"`,
        why: "A refinement must not change a capability that is specified by name",
        fix: `Keep "${inherited.capabilityName}"`,
      });
    }
    return { type: slot.type, name: written.value, isUnknown: !slot.type };
  }
  if (definition.node && !node) return { type: undefined, name: undefined, isUnknown: true };
  const type = model.type("capability_types", toscaFile, written, label) as
    | CapabilityType
    | undefined;
  if (type && inherited?.capability && !type.derivesFrom(inherited.capability)) {
    reportRefinedType(
      model,
      written.node,
      `the capability of ${label}`,
      inherited.capability,
      type,
    );
  }
  return { type, name: undefined, isUnknown: !type };
}

function resolveRelationship(
  model: Model,
  toscaFile: ToscaFile,
  definition: RelationshipDefinition | undefined,
  inherited: RelationshipSlot | undefined,
  isRefining: boolean,
  label: string,
): { value: RelationshipSlot | undefined; isUnknown: boolean } {
  if (!definition) return { value: inherited, isUnknown: false };
  const owner = `the relationship of ${label}`;
  const type = definition.type
    ? model.type("relationship_types", toscaFile, definition.type, owner) as
      | RelationshipType
      | undefined
    : inherited?.type;
  if (!type) {
    if (!definition.type && !isRefining) reportNoRelationshipType(model, definition, label);
    return { value: undefined, isUnknown: true };
  }
  if (inherited && !type.derivesFrom(inherited.type)) {
    reportRefinedType(model, definition.type!.node, owner, inherited.type, type);
  }
  const base = inherited ? refinedBase(inherited, type) : type;
  const common = {
    owner,
    isOpen: type.mayInheritMore,
    ...(type.isPartial ? {} : { refines: type.label }),
  };
  const slot: RelationshipSlot = {
    type,
    properties: resolveProperties(model, toscaFile, definition.properties, {
      inherited: base.properties,
      ...common,
    }),
    attributes: resolveAttributes(model, toscaFile, definition.attributes, {
      inherited: base.attributes,
      properties: base.properties,
      ...common,
    }),
    interfaces: resolveInterfaces(model, toscaFile, definition.interfaces, {
      inherited: base.interfaces,
      ...common,
    }),
  };
  return { value: slot, isUnknown: false };
}

function reportNoRelationshipType(
  model: Model,
  { at }: RelationshipDefinition,
  label: string,
): void {
  if (at.kind !== "map" || at.entry("type")) return; // An invalid `type` was already reported.
  model.report.error("TOSCA_KEYNAME_MISSING", at.site ?? at, {
    what: `Cannot read the relationship of ${label}: the mandatory keyname "type" is missing`,
    why: "It has no inherited relationship to take the type from",
    fix: 'Add "type" with the name of a relationship type',
  });
}

/** Returns the base of a refined relationship: the new type's definitions, overlaid with the inherited refinements. */
function refinedBase(inherited: RelationshipSlot, type: RelationshipType) {
  if (inherited.type === type) return inherited;
  const join = <T>(part: "properties" | "attributes" | "interfaces"): ReadonlyMap<string, T> => {
    const result = new Map(type[part] as ReadonlyMap<string, T>);
    const before = inherited.type[part] as ReadonlyMap<string, T>;
    for (const [name, slot] of inherited[part] as ReadonlyMap<string, T>) {
      if (slot !== before.get(name)) result.set(name, slot);
    }
    return result;
  };
  return {
    properties: join<Property>("properties"),
    attributes: join<Property>("attributes"),
    interfaces: join<InterfaceSlot>("interfaces"),
  };
}

function resolveCount(
  model: Model,
  node: YamlNode | undefined,
  inherited: Requirement | undefined,
  label: string,
): CountRange {
  const base = inherited?.count ?? { min: 0, max: Infinity, at: undefined };
  if (!node) return base;
  const range = readCountRange(node);
  if (!range) {
    model.report.error("TOSCA_COUNT_RANGE", node, {
      what: `Cannot read the count range of ${label}`,
      why: "It is a list of two integers of at least 0, the first not greater than the second",
      fix: "Write [ MIN, MAX ]; MAX may be UNBOUNDED",
    });
    return base;
  }
  if (inherited && (range.min < base.min || range.max > base.max)) {
    model.report.error("TOSCA_COUNT_RANGE", node, {
      what: `Cannot refine the count range of ${label} to ${showRange(range)}`,
      why: `It is outside the inherited ${showRange(base)}` +
        (base.at ? ` (${placeOf(base.at)})` : ""),
      fix: "A refinement may only narrow the range",
    });
    return base;
  }
  return range;
}

function readCountRange(node: YamlNode): CountRange | undefined {
  if (node.kind !== "list" || node.items.length !== 2) return undefined;
  const [first, second] = node.items;
  const min = countOf(first);
  const max = stringOf(second) === "UNBOUNDED" ? Infinity : countOf(second);
  if (min === undefined || max === undefined || min > max) return undefined;
  return { min, max, at: node };
}

function countOf(node: YamlNode): number | undefined {
  if (!(node instanceof YamlScalar) || typeof node.value !== "bigint") return undefined;
  return node.value >= 0n && node.value <= 1_000_000_000n ? Number(node.value) : undefined;
}

/** Formats a count range in TOSCA syntax. */
export function showRange({ min, max }: CountRange): string {
  return `[ ${min}, ${max === Infinity ? "UNBOUNDED" : max} ]`;
}

/** Checks that a requirement's node, capability and relationship types are compatible with each other. */
function checkFits(model: Model, result: Requirement, definition: RequirementDefinition): void {
  if (result.isPartial) return;
  const { capability, node, owner } = result;
  const relationship = result.relationship?.type;
  const label = `requirement "${result.name}" of ${owner.label}`;
  const complain = (at: YamlNode, what: string, why: string, fix?: string) => {
    if (model.report.hasErrorIn(result.at)) return; // Report only the first incompatibility.
    model.report.error("TOSCA_REQUIREMENT_DEFINITION", at, {
      what: `Cannot fulfil ${label}: ${what}`,
      why,
      fix: fix ?? "Use other types, or change their lists of valid types",
    });
  };
  // A node type without any capabilities is accepted, because its derived types may add them.
  if (node && capability && !node.isPartial && node.capabilities.size > 0) {
    const fits = [...node.capabilities.values()].some((each) =>
      !each.type || each.type.derivesFrom(capability)
    );
    if (!fits) {
      complain(
        (definition.node ?? definition.capability)?.node ?? result.key,
        `${node.label} has no capability of the type "${capability.name}"`,
        `Its capabilities are ${
          formatNames([...node.capabilities.values()].map((each) =>
            `${each.name}: ${each.type?.name}`
          ))
        }`,
        `Add a capability of that type to "${node.name}", or require another`,
      );
    }
  }
  if (!relationship) return;
  const at = definition.relationship?.type?.node ?? result.key;
  if (capability && !mayAllow(relationship.validCapabilities, capability)) {
    complain(
      at,
      `${relationship.label} does not allow the capability type "${capability.name}"`,
      describeAllowed(relationship.validCapabilities!),
    );
  }
  if (node && !mayAllow(relationship.validTargets, node)) {
    complain(
      at,
      `${relationship.label} does not allow the target "${node.name}"`,
      describeAllowed(relationship.validTargets!),
    );
  }
  if (!mayAllow(relationship.validSources, owner)) {
    complain(
      at,
      `${relationship.label} does not allow the source "${owner.name}"`,
      describeAllowed(relationship.validSources!),
    );
  }
  if (capability && !mayAllow(capability.validRelationships, relationship)) {
    complain(
      at,
      `${capability.label} does not allow ${relationship.label}`,
      describeAllowed(capability.validRelationships!),
    );
  }
  if (capability && !mayAllow(capability.validSources, owner)) {
    complain(
      definition.capability?.node ?? result.key,
      `${capability.label} does not allow the source "${owner.name}"`,
      describeAllowed(capability.validSources!),
    );
  }
}

/** Whether a list of valid types allows a type or one of its descendants. */
function mayAllow(list: ValidTypes | undefined, type: ValidTypes["types"][number]): boolean {
  // deno-lint-ignore no-explicit-any
  return allowsType(list, type) || list!.types.some((each) => (each as any).derivesFrom(type));
}

function describeAllowed(list: ValidTypes): string {
  return `It allows ${formatNames(list.types.map((each) => each.name))}` +
    (list.at ? ` (${placeOf(list.at)})` : "");
}
