/** Checks the artifact type `SourceFolder` of the profile 1.1, and compiles its `packages` to ordinary requirements of the node. */
import { nearest, sourceFolderType } from "../../base/mod.ts";
import {
  type Artifact,
  type Edge,
  hasType,
  isDeferred,
  type Value,
  type Vertex,
} from "../../clout/mod.ts";
import type { GraphNode } from "../nodes/graph.ts";
import type { Instantiation } from "../nodes/instantiation.ts";
import type { Finding } from "../read/report.ts";

const processType = "org.khutulun:1.1::Process";
const packageType = "org.khutulun:1.0::Package";
const insideType = "org.khutulun:1.0::Inside";

type Refusal = Pick<Finding, "why" | "fix">;

export function withSourceFolder(service: Instantiation, node: GraphNode, vertex: Vertex): Vertex {
  const [first, second] = [...vertex.artifacts].filter(([, it]) => hasType(it, sourceFolderType));
  if (first === undefined) return vertex;
  const [name, artifact] = first;
  const names = textsOf(artifact.properties.get("packages"));
  const packages = names.length === 0
    ? []
    : [...service.allNodes()].filter(({ type }) => type.lineage.includes(packageType));
  const refusal = checkNode(vertex, second?.[0]) ?? checkProperties(artifact, service.isLenient) ??
    checkPackages(names, packages.map(({ template }) => template.name));
  if (refusal) {
    const { definition, key } = node.template;
    service.model.report.error("TOSCA_SOURCE_FOLDER", definition.artifacts?.get(name)?.key ?? key, {
      what: `Cannot build the artifact "${name}" of node template "${vertex.name}"`,
      ...refusal,
    });
    return vertex;
  }
  const required = packages.filter(({ template }) => names.includes(template.name));
  return { ...vertex, edges: [...vertex.edges, ...packageEdges(vertex, required)] };
}

function checkNode(vertex: Vertex, second: string | undefined): Refusal | undefined {
  if (!hasType(vertex, processType) || vertex.edges.some((edge) => hasType(edge, insideType))) {
    return {
      why:
        "Only a Process of org.khutulun:1.1 that runs directly on a host can have a SourceFolder",
      fix: 'For a container, use a Folder with the name "context", and a Containerfile',
    };
  }
  return second === undefined ? undefined : {
    why: `The node has a second SourceFolder, "${second}"`,
    fix: "Build a common parent folder, or make one artifact a Folder",
  };
}

/** @param isLenient Validation has no values for required inputs, so a value may still be known at the deploy. */
function checkProperties({ properties }: Artifact, isLenient: boolean): Refusal | undefined {
  const [deferred] = [...properties].find(([, value]) => isDeferred(value)) ?? [];
  if (deferred !== undefined && !isLenient) {
    return {
      why: `The property "${deferred}" is known only at run time, but all hosts share one build`,
      fix: "Use a literal value or an input",
    };
  }
  if (properties.has("install_inputs") && !properties.has("install")) {
    return {
      why: 'It has "install_inputs", but no "install" command',
      fix: 'Add "install", or remove "install_inputs"',
    };
  }
  for (const name of ["install_inputs", "search_path"]) {
    const path = textsOf(properties.get(name)).find((each) => !isPlainPath(each));
    if (path === undefined) continue;
    return {
      why: `"${name}" has the entry ${JSON.stringify(path)}, which is not a path inside the folder`,
      fix: 'Write a relative path without "..", ":" or wildcards',
    };
  }
}

function isPlainPath(path: string): boolean {
  return /^[^/]/.test(path) && !/[\p{Cc}:*?\\]/u.test(path) && !path.split("/").includes("..");
}

function checkPackages(wanted: readonly string[], known: readonly string[]): Refusal | undefined {
  const unknown = wanted.find((name) => !known.includes(name));
  if (unknown === undefined) return undefined;
  const near = nearest(unknown, known);
  return {
    why: `"packages" has the entry "${unknown}", which is not the name of a Package node`,
    fix: near === undefined
      ? `Add the node: ${unknown}: { type: Package, properties: { names: { debian: ${unknown} } } }`
      : `Did you mean "${near}"?`,
  };
}

function packageEdges({ edges }: Vertex, packages: readonly GraphNode[]): Edge[] {
  const written = edges.filter(({ name }) => name === "package");
  return packages.filter(({ id }) => !written.some(({ target }) => target === id))
    .map(({ id }, index) => ({
      name: "package",
      index: written.length + index,
      types: ["org.khutulun:1.0::Uses", "org.khutulun:1.0::Dependency"],
      metadata: new Map(),
      target: id,
      capability: "usable",
      properties: new Map(),
      attributes: new Map(),
      interfaces: new Map(),
      allocation: new Map(),
    }));
}

function textsOf(value: Value | undefined): string[] {
  return Array.isArray(value) ? value.filter((each) => typeof each === "string") : [];
}
