import type { ArtifactTypeDefinition } from "../read/artifact.ts";
import type { CapabilityTypeDefinition } from "../read/capability.ts";
import type { Entry } from "../read/grammar.ts";
import type { GroupTypeDefinition } from "../read/group.ts";
import type { PolicyTypeDefinition, TriggerDefinition } from "../read/policy.ts";
import { placeOf } from "../read/report.ts";
import type {
  ArtifactType,
  CapabilityType,
  GroupType,
  NodeType,
  PolicyType,
  RelationshipType,
  ValidTypes,
} from "./model.ts";
import { LazyPropertiedType, LazyValuedType } from "./valued_type.ts";

export class LazyArtifactType extends LazyPropertiedType<ArtifactTypeDefinition>
  implements ArtifactType {
  declare readonly section: "artifact_types";
}

export class LazyCapabilityType extends LazyValuedType<CapabilityTypeDefinition>
  implements CapabilityType {
  declare readonly section: "capability_types";

  get validSources(): ValidTypes<NodeType> | undefined {
    return this.validTypes("valid_source_node_types", ["node_types"]);
  }

  get validRelationships(): ValidTypes<RelationshipType> | undefined {
    return this.validTypes("valid_relationship_types", ["relationship_types"]);
  }
}

export class LazyGroupType extends LazyValuedType<GroupTypeDefinition> implements GroupType {
  declare readonly section: "group_types";

  get members(): ValidTypes<NodeType> | undefined {
    return this.validTypes("members", ["node_types"]);
  }
}

export class LazyPolicyType extends LazyPropertiedType<PolicyTypeDefinition> implements PolicyType {
  declare readonly section: "policy_types";

  #triggers: ReadonlyMap<string, Entry<TriggerDefinition>> | undefined;

  get targets(): ValidTypes<NodeType | GroupType> | undefined {
    return this.validTypes("targets", ["node_types", "group_types"]);
  }

  get triggers(): ReadonlyMap<string, Entry<TriggerDefinition>> {
    if (this.#triggers) return this.#triggers;
    const triggers = new Map(this.above?.triggers);
    for (const entry of this.definition.triggers?.values() ?? []) {
      const inherited = triggers.get(entry.name);
      if (inherited && !isSameText(inherited, entry)) {
        this.model.report.error("TOSCA_TRIGGER", entry.key, {
          what: `Cannot change the inherited trigger "${entry.name}" in ${this.label}`,
          why: `It is defined at ${placeOf(inherited.key)}`,
          fix: "Give the new trigger another name",
        });
        continue;
      }
      triggers.set(entry.name, entry);
    }
    return this.#triggers = triggers;
  }
}

function isSameText(a: Entry<TriggerDefinition>, b: Entry<TriggerDefinition>): boolean {
  const text = ({ at }: TriggerDefinition) => at.source.text.slice(at.start, at.end).trim();
  return text(a.value) === text(b.value);
}
