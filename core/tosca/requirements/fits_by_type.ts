import type { CapabilityType, NodeType, RelationshipType } from "../resolve/model.ts";
import { allowsType } from "../resolve/valid_types.ts";

/** The type constraints of a requirement. */
export interface WantedTypes {
  readonly targetType?: NodeType | undefined;
  readonly capabilityType?: CapabilityType | undefined;
  /** The symbolic name of the target capability, if the requirement names one. */
  readonly capabilityName?: string | undefined;
  readonly relationshipType?: RelationshipType | undefined;
}

/** Whether a node type satisfies a requirement's type constraints. Node filters and allocations are not considered. */
export function mayFulfil(wanted: WantedTypes, source: NodeType, target: NodeType): boolean {
  return nodeMismatch(wanted, source, target) === undefined &&
    [...target.capabilities.values()].some((each) =>
      capabilityMismatch(wanted, source, target, each) === undefined
    );
}

/** Returns why a node type is not a valid target, regardless of its capabilities, as a sentence fragment. */
export function nodeMismatch(
  { targetType, relationshipType }: WantedTypes,
  source: NodeType,
  target: NodeType,
): string | undefined {
  if (targetType && !target.derivesFrom(targetType) && !target.isPartial) {
    return `it has ${target.label}, which does not derive from "${targetType.name}"`;
  }
  if (relationshipType && !allowsType(relationshipType.validTargets, target)) {
    return `${relationshipType.label} does not allow targets of "${target.name}"`;
  }
  if (relationshipType && !allowsType(relationshipType.validSources, source)) {
    return `${relationshipType.label} does not allow sources of "${source.name}"`;
  }
}

/** Returns why a capability of the target does not satisfy the requirement, as a sentence fragment. */
export function capabilityMismatch(
  { capabilityName, capabilityType, relationshipType }: WantedTypes,
  source: NodeType,
  target: NodeType,
  capability: { readonly name: string; readonly type: CapabilityType | undefined },
): string | undefined {
  const { type, name } = capability;
  if (!type) return undefined;
  if (capabilityName !== undefined && name !== capabilityName) {
    return `it has no capability "${capabilityName}"`;
  }
  if (capabilityType && !type.derivesFrom(capabilityType)) {
    return `it has no capability of the type "${capabilityType.name}"`;
  }
  if (relationshipType && !allowsType(relationshipType.validCapabilities, type)) {
    return `${relationshipType.label} does not allow capabilities of "${type.name}"`;
  }
  const slot = target.capabilities.get(name);
  const relationships = slot?.validRelationships ?? type.validRelationships;
  if (relationshipType && !allowsType(relationships, relationshipType)) {
    return `its capability "${name}" does not allow ${relationshipType.label}`;
  }
  if (!allowsType(slot?.validSources ?? type.validSources, source)) {
    return `its capability "${name}" does not allow sources of "${source.name}"`;
  }
}
