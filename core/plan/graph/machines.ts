import { type Problem, problem } from "../../base/mod.ts";
import { type Clout, hasType, type Value, type Vertex } from "../../clout/mod.ts";
import type { Machine, Resources } from "../placement/inventory.ts";
import type { Reason } from "../placement/reason.ts";
import { number } from "./values.ts";

/** The TOSCA Simple Profile, whose templates describe the machines that software runs on. */
const profile = "org.oasis-open.simple:2.0::";

/** The requirements of a `Compute` node on its host. */
export interface MachineRequirements {
  readonly node: string;
  /** The properties of the node's `os` capability. */
  readonly os: ReadonlyMap<string, string>;
}

/** Aliases of the kernel's architecture names `x86_64` and `aarch64`. */
const architectures: Readonly<Record<string, string>> = {
  amd64: "x86_64",
  arm64: "aarch64",
  x64: "x86_64",
};

export function kernelArchitecture(name: string): string {
  return architectures[name] ?? name;
}

type WithCapabilities = Pick<Vertex, "capabilities" | "types">;

function isMachine({ types }: Pick<Vertex, "types">): boolean {
  return hasType({ types }, `${profile}Abstract.Compute`);
}

/** Returns the resources to reserve for a Compute node, or `undefined` for other nodes. */
export function machineSize(vertex: WithCapabilities): Resources | undefined {
  if (!isMachine(vertex)) return undefined;
  const properties = vertex.capabilities.get("host")?.properties;
  return {
    cpus: number(properties?.get("num_cpus")),
    memoryBytes: number(properties?.get("mem_size")),
  };
}

/** Returns the host requirements of a Compute node, or `undefined` if any host is acceptable. */
export function machineRequirements(
  vertex: WithCapabilities & { name: string },
): MachineRequirements | undefined {
  const given = isMachine(vertex) && vertex.capabilities.get("os")?.properties;
  if (!given) return undefined;
  const os = [...given].flatMap(([name, value]) =>
    typeof value === "string" && value !== "" ? [[name, value.toLowerCase()] as const] : []
  );
  return os.length > 0 ? { node: vertex.name, os: new Map(os) } : undefined;
}

/** Returns the source position of the first Compute node, for placement errors. */
export function sourceOfMachine(vertexes: readonly Vertex[]): Pick<Vertex, "source"> {
  const source = vertexes.find(isMachine)?.source;
  return { ...(source && { source }) };
}

/**
 * Returns the reason why a host does not match a Compute node, or `undefined` if the host matches. Unknown host facts
 * count as a match.
 */
export function whyNotMachine(
  { architecture, distributions, version }: Machine = {},
  { node, os }: MachineRequirements,
): Reason | undefined {
  const known: Readonly<Record<string, readonly string[] | undefined>> = {
    type: ["linux"],
    architecture: architecture === undefined ? undefined : [architecture],
    distribution: distributions,
    version: version === undefined ? undefined : [version],
  };
  for (const [property, wanted] of os) {
    const has = known[property];
    if (!has?.length || has.some((each) => isSame(property, each, wanted))) continue;
    return {
      why: `node "${node}" wants the ${words[property]} "${wanted}", but the host has "${has[0]}"`,
      lack: { kind: "machine", node, property },
    };
  }
  return undefined;
}

const words: Readonly<Record<string, string>> = {
  type: "operating system",
  architecture: "architecture",
  distribution: "distribution",
  version: "version",
};

function isSame(property: string, has: string, wanted: string): boolean {
  if (property === "architecture") return has === kernelArchitecture(wanted);
  if (property !== "version") return has === wanted;
  const bare = (version: string) => version.replace(/(\.0+)+$/, "").replaceAll(/\b0+(?=\d)/g, "");
  return bare(has) === bare(wanted);
}

/** The Compute properties that have no effect on placement, by capability. */
const ignored: Readonly<Record<string, readonly string[]>> = {
  host: ["cpu_frequency", "disk_size"],
  scalable: ["min_instances", "max_instances", "default_instances"],
};

/**
 * Warns about Simple Profile nodes and properties that have no effect: machines, disks and networks that Khutulun does
 * not create, and software without scripts.
 */
export function simpleProfileWarnings({ vertexes }: Clout): readonly Problem[] {
  return [...vertexes.values()].flatMap((vertex) => {
    if (!hasType(vertex, `${profile}Root`) || vertex.substitution) return [];
    return isMachine(vertex) ? ignoredOf(vertex) : hasScript(vertex) ? [] : [withoutScript(vertex)];
  });
}

function hasScript({ interfaces }: Vertex): boolean {
  return [...interfaces.values()].some(({ operations }) =>
    [...operations.values()].some(({ implementation }) => implementation?.primary !== undefined)
  );
}

function withoutScript(vertex: Vertex): Problem {
  const type = vertex.types.find((each) => each.startsWith(profile))!.slice(profile.length);
  return problem("PLAN_NOT_MADE", {
    severity: "warning",
    what: `Node "${vertex.id}" has no effect`,
    where: locationOf(vertex),
    why: `A node of type "${type}" is created by its scripts, and this node has no scripts`,
    fix: 'Add scripts (interface "Standard"), or remove the node if the resource already exists',
  });
}

function ignoredOf(vertex: Vertex): readonly Problem[] {
  const names = Object.entries(ignored).flatMap(([capability, properties]) =>
    properties.filter((each) =>
      isSignificant(vertex.capabilities.get(capability)?.properties.get(each))
    )
  );
  if (names.length === 0) return [];
  const listed = names.map((each) => `"${each}"`).join(" and ");
  return [problem("PLAN_NOT_MADE", {
    severity: "warning",
    what: `${listed} of node "${vertex.id}" will have no effect`,
    where: locationOf(vertex),
    why:
      "Khutulun does not create a machine for a Compute node, but uses any matching host of the cluster",
    fix: "Remove this, or choose hosts with a Placement policy of org.khutulun:1.0",
  })];
}

/** Whether a property is set to a value other than 1, which is the instance count in any case. */
function isSignificant(value: Value | undefined): boolean {
  return value !== undefined && value !== 1n;
}

function locationOf({ id, source }: Vertex) {
  return { subject: id, ...(source && { position: source }) };
}
