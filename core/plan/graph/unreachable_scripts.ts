/** Finds the scripts that no host can run, because their node, or one end of their relationship, has no instances in the service. */
import { sameJson } from "../../base/mod.ts";
import { type Clout, type Edge, Nesting, type Vertex } from "../../clout/mod.ts";
import { isCertificate } from "./certificates.ts";
import { externalNodeOf } from "./external_nodes.ts";
import { followsOf } from "./node_kinds.ts";

export interface UnreachableScripts {
  /** The operations, such as `web.connection.configure.add_source`. */
  readonly names: readonly string[];
  readonly why: string;
  readonly fix: string;
}

/** Returns one entry for each node that lacks the instances. */
export function unreachableScripts(clout: Clout): UnreachableScripts[] {
  const nodes = [...clout.vertexes.values()];
  const required = new Set(nodes.flatMap(({ edges }) => edges.map(({ target }) => target)));
  const nesting = new Nesting(clout);
  const byCause = new Map<string, UnreachableScripts & { readonly names: string[] }>();
  const add = (ends: readonly (Vertex | undefined)[], names: readonly string[]): void => {
    const cause = ends.map((end) => end && causeOf(end, required)).find(Boolean);
    if (cause === undefined || names.length === 0) return;
    byCause.getOrInsert(cause.why, { ...cause, names: [] }).names.push(...names);
  };
  for (const node of nodes) {
    // A type can give the same script to a substituted node and to its inner nodes, which run the script.
    const inner = node.substitution ? nesting.implementation(node) : [];
    add([node], scriptsOf(node.id, node, inner));
    for (const edge of node.edges) {
      const mapped = inner.flatMap(({ edges }) => edges).filter((it) => it.target === edge.target);
      add(
        [node, clout.vertexes.get(edge.target)],
        scriptsOf(`${node.id}.${edge.name}`, edge, mapped),
      );
    }
  }
  return [...byCause.values()];
}

function causeOf(
  vertex: Vertex,
  required: ReadonlySet<string>,
): Omit<UnreachableScripts, "names"> | undefined {
  const node = `Node "${vertex.name}"`;
  if (vertex.substitution) {
    return {
      why: `${node} is substituted, so only the scripts of the substituting template run`,
      fix: "Move the scripts to the nodes and requirements of the substituting template",
    };
  }
  if (externalNodeOf(vertex)) {
    return {
      why: `${node} belongs to another service, and scripts need an instance at both ends`,
      fix:
        "Move the client's scripts to its \"standard\" interface, and the server's scripts to the other service",
    };
  }
  if (isCertificate(vertex)) {
    return {
      why: `${node} is a certificate, which has no instances`,
      fix: 'Move the scripts to the "standard" interface of a node that uses the certificate',
    };
  }
  if (followsOf(vertex) === undefined || required.has(vertex.id)) return undefined;
  return {
    why: `${node} has no instances, because no node requires it`,
    fix: "Require it from a node, or remove it from the template",
  };
}

/** Returns the names of an owner's scripted operations, except if one of `others` has the same script for the operation. */
function scriptsOf(
  label: string,
  owner: Vertex | Edge,
  others: readonly (Vertex | Edge)[],
): string[] {
  return [...owner.interfaces].flatMap(([name, { operations }]) =>
    [...operations].filter(([operation, { implementation }]) =>
      implementation?.primary !== undefined &&
      !others.some(({ interfaces }) =>
        sameJson(
          interfaces.get(name)?.operations.get(operation)?.implementation?.primary,
          implementation.primary,
        )
      )
    ).map(([operation]) => `${label}.${name}.${operation}`)
  );
}
