/** Resolved interface types and their operations. */
import type { YamlNode } from "../../../yaml/mod.ts";
import type { ImplementationDefinition } from "../../read/artifact.ts";
import type { InterfaceTypeDefinition } from "../../read/interface.ts";
import type { TypeBase } from "./base_types.ts";
import type { ToscaFile } from "./tosca_file.ts";
import type { Parameter } from "./value_types.ts";

/** An interface type (TOSCA 2.0, section 11.1). */
export interface InterfaceType extends TypeBase<InterfaceTypeDefinition>, InterfaceParts {
  readonly section: "interface_types";
}

/** The members that interface types and interface definitions have in common. */
export interface InterfaceParts {
  readonly inputs: ReadonlyMap<string, Parameter>;
  readonly operations: ReadonlyMap<string, Operation>;
  readonly notifications: ReadonlyMap<string, Operation>;
}

/** An interface of a node or relationship type (TOSCA 2.0, section 11.2). */
export interface InterfaceSlot extends InterfaceParts {
  readonly name: string;
  readonly key: YamlNode;
  readonly type: InterfaceType;
}

/** An operation or notification after all refinements (TOSCA 2.0, sections 11.4 and 11.8). */
export interface Operation {
  readonly name: string;
  readonly key: YamlNode;
  readonly implementation?: {
    readonly definition: ImplementationDefinition;
    readonly toscaFile: ToscaFile;
  };
  readonly inputs: ReadonlyMap<string, Parameter>;
  readonly outputs: ReadonlyMap<string, Parameter>;
  readonly description?: string;
}
