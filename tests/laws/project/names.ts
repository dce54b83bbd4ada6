/** The names and the contents of a generated project, which the templates and the checks share. */
import type { Node, Nodes, NodeType, Packaging } from "../cases/model.ts";
import { enclosingOf, isOnceJob } from "../cases/queries.ts";
import { shareFolder } from "../cases/values.ts";

export const serviceName = "shop";
/** The name of the node that a substituting template implements. */
export const outerName = "app";

const stems: Readonly<Record<NodeType, string>> = {
  ...{ Process: "web", Container: "box", Software: "setup", Pod: "pod", Unit: "own", Port: "http" },
  ...{ Directory: "data", Package: "deb", Network: "net", Certificate: "tls" },
  ...{ Elsewhere: "far", Account: "login", SourceFolder: "code" },
};

/** Returns a node's name in its template. A rename may sort before or after the old name. */
export function nameOf(nodes: Nodes, id: string, { separator = "" }: Packaging): string {
  const { type, renames = 0 } = nodes[id];
  const prefix = renames === 0
    ? ""
    : ["z", "a"][(renames + Number(id.slice(1))) % 2].repeat(renames);
  return `${prefix}${stems[type]}${separator}${id.slice(1)}`;
}

/** Returns a node's name in commands. */
export function qualifiedNameOf(nodes: Nodes, id: string, packaging: Packaging): string {
  return `${packaging.isSubstituted ? `${outerName}.` : ""}${nameOf(nodes, id, packaging)}`;
}

export function fileTextOf(id: string, { revision = 0 }: Node): string {
  return `${id} revision ${revision}\n`;
}

/** Returns the secret that only this node reads, if it has one. Each `once` job that can have variables has one. */
export function ownSecretOf(
  nodes: Nodes,
  id: string,
): { readonly name: string; readonly value: string } | undefined {
  const node = nodes[id];
  if (!isOnceJob(node) || node.type === "Process" && enclosingOf(nodes, id)) return undefined;
  return { name: `key-${id}`, value: `key ${node.secretVersion ?? 0} of ${id}` };
}

export function packageNameOf(id: string): string {
  return `law-${id}`;
}

export function packageVersionOf({ version = 0 }: Node): string {
  return `1.${version}`;
}

/** A confined namespace gets its images from a registry. */
export function imageOf({ version = 0 }: Node, { isConfined }: Packaging = {}): string {
  return `${isConfined ? "docker.io/library" : "localhost"}/witness:${version % 2}`;
}

export function sharedPathOf(
  nodes: Nodes,
  id: string,
  { namespace = "default" }: Packaging,
): string {
  return `${shareFolder}${nodes[id].isInOwnFolder ? `/${namespace}.${serviceName}` : ""}/${id}`;
}
