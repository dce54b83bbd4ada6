import type { RelationshipTypeDefinition } from "../read/relationship.ts";
import { inheritedBy } from "./inherited.ts";
import { resolveInterfaces } from "./interfaces.ts";
import type {
  CapabilityType,
  InterfaceSlot,
  NodeType,
  RelationshipType,
  ValidTypes,
} from "./model.ts";
import { LazyValuedType } from "./valued_type.ts";

export class LazyRelationshipType extends LazyValuedType<RelationshipTypeDefinition>
  implements RelationshipType {
  declare readonly section: "relationship_types";

  #interfaces: ReadonlyMap<string, InterfaceSlot> | undefined;

  get interfaces(): ReadonlyMap<string, InterfaceSlot> {
    return this.#interfaces ??= resolveInterfaces(
      this.model,
      this.toscaFile!,
      this.definition.interfaces,
      {
        inherited: inheritedBy(this, this.above?.interfaces, "interfaces"),
        owner: this.label,
        isOpen: this.mayInheritMore,
      },
    );
  }

  get validCapabilities(): ValidTypes<CapabilityType> | undefined {
    return this.validTypes("valid_capability_types", ["capability_types"]);
  }

  get validTargets(): ValidTypes<NodeType> | undefined {
    return this.validTypes("valid_target_node_types", ["node_types"]);
  }

  get validSources(): ValidTypes<NodeType> | undefined {
    return this.validTypes("valid_source_node_types", ["node_types"]);
  }
}
