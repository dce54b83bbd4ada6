/** The programs of a service and their ports, as facts for the impact. */
import { type Clout, hasType, valueMapToJson, type Vertex } from "../../../clout/mod.ts";
import {
  externalNodeOf,
  type Facts,
  type FactsChange,
  isProgram,
  outermost,
  pathWordsIn,
  type PortFact,
  type ProgramFact,
} from "../../../plan/mod.ts";
import { portType, reservesType } from "../../services/state/open_ports.ts";
import type { AssessedChange, PlacedGraph } from "../deploy_hooks.ts";

export function programFacts({ after, before }: AssessedChange): FactsChange {
  // With the same graph, no port can open further.
  const hasSamePorts = before?.clout === after?.clout;
  const factsOf = (version: PlacedGraph): Partial<Facts> => ({
    programs: programsOf(version),
    ports: hasSamePorts ? [] : portsOf(version.clout),
  });
  return { before: before && factsOf(before), after: after && factsOf(after) };
}

/** Returns an entry for each node, and an entry for each of its instances. */
export function programsOf({ clout, instances }: PlacedGraph): ProgramFact[] {
  const nodes = [...clout.vertexes.values()].filter((it) => isProgram(it) && !externalNodeOf(it));
  const nested = Map.groupBy(nodes, (each) => outermost(clout, each).id);
  const byVertex = new Map(nodes.map((vertex): [string, ProgramFact] => {
    const { id, name, properties } = vertex;
    // The programs inside a container find the container's mounts.
    const settings = (nested.get(id) ?? [vertex]).map((each) => valueMapToJson(each.properties));
    const image = properties.get("image");
    return [id, {
      ...{ id: name, node: name, outermost: outermost(clout, vertex).name },
      ...(typeof image === "string" && { image: image.replace(/(:[^/]*|@.*)$/, "") }),
      pathWords: pathWordsIn(settings),
      variables: variablesOf(vertex),
    }];
  }));
  const replicas = instances.flatMap(({ id, vertex, want }) =>
    want !== "absent" && byVertex.has(vertex) ? { ...byVertex.get(vertex)!, id } : []
  );
  return [...byVertex.values(), ...replicas];
}

function variablesOf({ properties }: Vertex): ProgramFact["variables"] {
  const [plain, secret] = ["environment", "secret_values"].map((name) => {
    const value = properties.get(name);
    return value instanceof Map ? [...value] : [];
  });
  return new Map([
    // A call may contain a secret.
    ...plain.filter(([, value]) => typeof value === "string")
      .map(([name, value]) => [name, value === "" ? "empty" : "plain"] as const),
    ...secret.map(([name]) => [name, "secret"] as const),
  ]);
}

function portsOf({ vertexes }: Clout): PortFact[] {
  return [...vertexes.values()].flatMap((program) =>
    program.edges.filter((edge) => hasType(edge, reservesType)).flatMap((edge): PortFact[] => {
      const port = vertexes.get(edge.target);
      if (port === undefined || !hasType(port, portType)) return [];
      const number = port.properties.get("port") ?? edge.properties.get("inside");
      return [{
        node: port.name,
        program: program.name,
        ...(typeof number === "bigint" &&
          { number: `${port.properties.get("protocol")}/${number}` }),
        openTo: openToOf(port),
      }];
    })
  );
}

export function openToOf({ properties }: Vertex): string[] | undefined {
  const value = properties.get("open_to");
  return Array.isArray(value) ? value.map(String) : undefined;
}
