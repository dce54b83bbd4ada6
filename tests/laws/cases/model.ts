/** The data of a generated case. It is plain JSON, so that edits and shrinking work on any part of it. */
import type { Json } from "../../../core/base/mod.ts";

export type Properties = Readonly<Record<string, Json>>;

export const programTypes = ["Process", "Container"] as const;
export const workloadTypes = [...programTypes, "Pod", "Unit"] as const;
/**
 * Nodes that exist only while another node uses them. A `SourceFolder` is an artifact in the template, but a node here, so that
 * processes can share it.
 */
export const resourceTypes = [
  ...["Port", "Directory", "Package", "Network"],
  ...["Certificate", "Elsewhere", "Account", "SourceFolder"],
] as const;
export const nodeTypes = [...workloadTypes, "Software", ...resourceTypes] as const;
export type NodeType = typeof nodeTypes[number];

export const connectionTypes = [
  "Connection",
  "Connections",
  "Trusted",
  "TrustedConnections",
] as const;
export const watchTypes = ["Watch", "TrustedWatch"] as const;
export const relationshipTypes = [
  ...["Dependency", "Reserves", "Uses", "Inside", "Presents"],
  ...connectionTypes,
  ...watchTypes,
] as const;
export type RelationshipType = typeof relationshipTypes[number];

/** `unhealthy`: the program answers, but never passes its health check. `deaf`: it passes the check, but does not listen. */
export const faults = ["unhealthy", "deaf"] as const;
export type Fault = typeof faults[number];

/** A requirement. */
export interface Link {
  readonly type: RelationshipType;
  readonly properties: Properties;
  /** The operations that have scripts, as a key of `relationshipScripts`. */
  readonly scripts?: string;
  /** How the source finds its target: in a rendered file, or by name on a network. The default is an argument. */
  readonly lookup?: "file" | "name";
}

export interface Policy {
  readonly properties: Properties;
  /** The id of a second target. */
  readonly partner?: string;
}

export interface Node {
  readonly type: NodeType;
  readonly properties: Properties;
  /** By the id of the target. */
  readonly links: Readonly<Record<string, Link>>;
  /** The policies that target this node, by type. */
  readonly policies: Readonly<Record<string, Policy>>;
  /** The number of renames so far. */
  readonly renames?: number;
  /** The version of the program, of the package file, of the source code, or of the scripts' input. Defaults to 0. */
  readonly version?: number;
  /** The version of the node's files and scripts, or of a source folder's lock file. Defaults to 0. */
  readonly revision?: number;
  /** The operations that have scripts, as a key of `nodeScripts`. */
  readonly scripts?: string;
  /** If the node is broken, the script of this operation writes a wrong mark, and then fails. */
  readonly failingOperation?: string;
  /** If the node is broken, the setup scripts of its relationships fail, and its program works. */
  readonly breaksInScripts?: boolean;
  /** The type of an artifact that the program reads. */
  readonly artifact?: string;
  /** The node has an operation, and a workflow that calls the operation. */
  readonly hasWorkflow?: boolean;
  /** The container's image is built from a Containerfile. */
  readonly isBuilt?: boolean;
  /** If the directory is a shared volume, it is in the service's own folder, where Khutulun sets its owner. */
  readonly isInOwnFolder?: boolean;
  /** The secret that is part of one of the program's arguments. */
  readonly secretArgument?: string;
  /** The version of the value of a `once` job's own secret. The secret's name never changes. */
  readonly secretVersion?: number;
  /** The program listens only after a delay. */
  readonly isSlow?: boolean;
  /** The program exits with an error at once, or the last command of the source folder fails. */
  readonly isBroken?: boolean;
  /** The broken program keeps running instead. */
  readonly fault?: Fault;
}

/** Nodes by id. An id, such as `n3`, survives a rename, and is the only identity that witnesses know. */
export type Nodes = Readonly<Record<string, Node>>;

/** Choices that must not change the behaviour of programs and workflows. */
export interface Packaging {
  /** The separator in node names. */
  readonly separator?: string;
  readonly namespace?: string;
  readonly isSubstituted?: boolean;
  /** The namespace is confined, and has the grants that generated services need. */
  readonly isConfined?: boolean;
}

export const editKinds = [
  ...["add", "remove", "rename", "property", "file", "package"],
  ...["port", "mount", "network", "policy", "count", "source", "folder", "secret"],
] as const;
export type EditKind = typeof editKinds[number];

/** Sets the value at a path of `Nodes`, or deletes the value. */
export interface Change {
  readonly path: readonly string[];
  readonly value?: Json;
}

export interface Edit {
  readonly edit: EditKind;
  readonly changes: readonly Change[];
  /** Roll the edit back after it has succeeded. */
  readonly isRolledBack?: boolean;
  /** The id of a program or a source folder that the edit also breaks, so that the edit fails. */
  readonly breaks?: string;
  readonly fault?: Fault;
}

export const operationKinds = [
  ...["reboot", "power-cut", "drain", "move", "scale"],
  ...["stop-start", "restart", "backup-restore", "workflow"],
] as const;
export type OperationKind = typeof operationKinds[number];

export interface Operation {
  readonly operation: OperationKind;
  /** The id of the node to operate on. An operation on a host selects a host of this node. */
  readonly node: string;
  readonly replicas?: number;
}

export type Step = Edit | Operation;

/** A service, and the steps between its first deploy and its deletion. */
export interface Case {
  readonly format: "tosca" | "compose";
  readonly packaging: Packaging;
  readonly nodes: Nodes;
  readonly steps: readonly Step[];
}

export function isOneOf<T extends string>(list: readonly T[], value: string): value is T {
  return (list as readonly string[]).includes(value);
}
