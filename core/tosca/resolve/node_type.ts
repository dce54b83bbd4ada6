import type { ArtifactDefinition } from "../read/artifact.ts";
import type { Entry } from "../read/grammar.ts";
import type { NodeTypeDefinition } from "../read/node_type.ts";
import { placeOf } from "../read/report.ts";
import { resolveCapabilities } from "./capabilities.ts";
import { inheritedBy } from "./inherited.ts";
import { resolveInterfaces } from "./interfaces.ts";
import type {
  ArtifactSlot,
  CapabilitySlot,
  InterfaceSlot,
  NodeType,
  Requirement,
  ToscaFile,
} from "./model.ts";
import { resolveRequirements } from "./requirements.ts";
import { LazyValuedType } from "./valued_type.ts";

export class LazyNodeType extends LazyValuedType<NodeTypeDefinition> implements NodeType {
  declare readonly section: "node_types";

  #capabilities: ReadonlyMap<string, CapabilitySlot> | undefined;
  #requirements: ReadonlyMap<string, Requirement> | undefined;
  #interfaces: ReadonlyMap<string, InterfaceSlot> | undefined;
  #artifacts: ReadonlyMap<string, ArtifactSlot> | undefined;

  get capabilities(): ReadonlyMap<string, CapabilitySlot> {
    return this.#capabilities ??= resolveCapabilities(
      this.model,
      this.toscaFile!,
      this.definition.capabilities,
      {
        inherited: inheritedBy(this, this.above?.capabilities, "capabilities"),
        owner: this.label,
        isOpen: this.mayInheritMore,
      },
    );
  }

  get requirements(): ReadonlyMap<string, Requirement> {
    return this.#requirements ??= resolveRequirements(
      this.model,
      this.toscaFile!,
      this.definition.requirements,
      { inherited: inheritedBy(this, this.above?.requirements, "requirements"), owner: this },
    );
  }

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

  get artifacts(): ReadonlyMap<string, ArtifactSlot> {
    return this.#artifacts ??= resolveArtifacts(
      this.toscaFile!,
      this.definition.artifacts?.values() ?? [],
      this.above?.artifacts,
    );
  }

  get place(): string {
    return this.key ? placeOf(this.key) : "built in";
  }
}

/**
 * Merges a type's artifacts with the inherited artifacts. An artifact of the same name replaces the inherited artifact
 * entirely.
 */
function resolveArtifacts(
  toscaFile: ToscaFile,
  own: Iterable<Entry<ArtifactDefinition>>,
  inherited: ReadonlyMap<string, ArtifactSlot> | undefined,
): ReadonlyMap<string, ArtifactSlot> {
  const artifacts = new Map(inherited);
  for (const { name, key, value } of own) {
    artifacts.set(name, { name, key, definition: value, toscaFile });
  }
  return artifacts;
}
