import { type Outcome, type Problem, problem } from "../../base/mod.ts";
import type { Clout, Edge, Value, Vertex } from "../../clout/mod.ts";

const profile = "org.khutulun:1.0::";
const requirement = "storage";

/** Returns the id of the directory that holds a machine's disk or file tree, or `undefined` for other nodes. */
export function storageOf(vertex: Vertex): string | undefined {
  return hasStorage(vertex)
    ? vertex.edges.find(({ name }) => name === requirement)?.target
    : undefined;
}

function hasStorage({ metadata, substitution }: Vertex): boolean {
  return String(metadata.get("khutulun.storage")) === "true" && !substitution;
}

/**
 * Adds a Directory node for the disk or file tree of each machine. The machine's storage is then handled like any other
 * data: it is bound to its host, moved, backed up, and set aside on delete.
 */
export function withStorage(clout: Clout): Outcome<Clout> {
  const lacking = [...clout.vertexes.values()].filter((each) =>
    hasStorage(each) && storageOf(each) === undefined
  );
  if (lacking.length === 0) return { value: clout, problems: [] };
  const vertexes = new Map(clout.vertexes);
  const names = new Set([...vertexes.values()].map(({ name }) => name));
  const problems = new Map<string, Problem>();
  for (const machine of lacking) {
    const name = `${machine.name}-${requirement}`;
    if (names.has(name)) problems.set(name, nameTaken(machine, name));
    else {
      vertexes.set(machine.id, { ...machine, edges: [...machine.edges, edgeTo(name)] });
      vertexes.set(name, directoryFor(machine, name));
    }
  }
  return { value: { ...clout, vertexes }, problems: [...problems.values()] };
}

function directoryFor({ properties }: Vertex, name: string): Vertex {
  const content = properties.get("content") === "scratch" ? "scratch" : "data";
  const values = new Map<string, Value>([["mode", "0755"], ["content", content], ["keep", false]]);
  const usable = { types: [`${profile}Usable`], properties: new Map(), attributes: new Map() };
  return {
    ...{ id: name, name, index: 0, count: 1, types: [`${profile}Directory`] },
    metadata: new Map([["khutulun.follows", "host"]]),
    properties: values,
    attributes: values,
    capabilities: new Map([["usable", usable]]),
    ...{ artifacts: new Map(), interfaces: new Map(), edges: [] },
  };
}

function edgeTo(target: string): Edge {
  return {
    ...{ name: requirement, index: 0, target, capability: "usable" },
    types: [`${profile}Uses`, `${profile}Dependency`],
    ...{ metadata: new Map(), properties: new Map(), attributes: new Map() },
    ...{ interfaces: new Map(), allocation: new Map() },
  };
}

function nameTaken(machine: Vertex, name: string): Problem {
  return problem("PLAN_FOLLOWS", {
    what: `Cannot give "${machine.name}" a directory for its data`,
    why: `The directory would be named "${name}", but another node has that name`,
    fix:
      `Rename that node. To use it as the storage instead, give "${machine.name}" the requirement "${requirement}: ${name}"`,
  });
}
