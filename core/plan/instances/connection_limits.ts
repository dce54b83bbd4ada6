import { type Problem, problem } from "../../base/mod.ts";
import { type Clout, type Edge, edgeKey } from "../../clout/mod.ts";
import { targetsAllReplicas } from "./links.ts";

/** The maximum number of replicas that one relationship may target. */
export const endpointsMax = 4_096;
/** The maximum number of relationships per instance, including ports and directories. */
export const relationshipsMax = 256;
/**
 * The maximum number of related instance pairs per service. A many-to-many relationship counts sources times targets.
 */
export const pairsMax = 262_144;

/** A graph, with one vertex id per instance. */
interface Counted {
  readonly clout: Clout;
  readonly vertexes: readonly string[];
}

/** A count, with the message to show if the count exceeds its limit. */
interface Count {
  readonly count: number;
  readonly what: string;
  /** The node that the count belongs to. */
  readonly subject?: string;
}

/**
 * Returns a problem if a service exceeds a relationship limit. A count that did not grow is accepted, so that a running
 * service of any size can fail over.
 *
 * The check runs before placement and does not enumerate the pairs.
 */
export function tooManyConnections(wanted: Counted, before?: Counted): Problem | undefined {
  const [now, then] = [countsOf(wanted), before && countsOf(before)];
  const kinds = [
    { kind: "relationships", most: relationshipsMax, unit: "relationships per instance" },
    { kind: "endpoints", most: endpointsMax, unit: "target replicas per relationship" },
    { kind: "pairs", most: pairsMax, unit: "pairs of related instances in a service" },
  ] as const;
  for (const { kind, most, unit } of kinds) {
    const { count, what, subject } = now[kind];
    if (count <= most || count <= (then?.[kind].count ?? 0)) continue;
    return problem("PLAN_CONNECTIONS", {
      what: `${what}: ${count}`,
      ...(subject !== undefined && { where: { subject } }),
      why: `The limit is ${most} ${unit}`,
      fix: kind === "relationships"
        ? "Divide the node into several"
        : "Run fewer replicas, or connect to a single replica of a load balancer (type Connection)",
    });
  }
  return undefined;
}

/** Returns the highest count of each kind. */
function countsOf(
  { clout, vertexes }: Counted,
): Record<"relationships" | "endpoints" | "pairs", Count> {
  const byVertex = countBy(vertexes);
  const byNode = countBy(vertexes.flatMap((each) => clout.vertexes.get(each)?.name ?? []));
  const replicasOf = ({ target, isExact }: Edge) =>
    (isExact ? byVertex.get(target) : byNode.get(clout.vertexes.get(target)?.name ?? "")) ?? 0;
  let relationships: Count = { count: 0, what: "" };
  let endpoints: Count = { count: 0, what: "" };
  let pairs = 0;
  for (const { id, name, edges } of clout.vertexes.values()) {
    const sources = byVertex.get(id) ?? 0;
    if (sources === 0) continue;
    if (edges.length > relationships.count) {
      relationships = {
        count: edges.length,
        what: `Node "${name}" has too many requirements`,
        subject: name,
      };
    }
    for (const edge of edges) {
      const copies = targetsAllReplicas(edge) ? replicasOf(edge) : 1;
      pairs += sources * copies;
      if (copies <= endpoints.count) continue;
      const what = `Requirement "${edgeKey(edge)}" of "${name}" targets too many replicas`;
      endpoints = { count: copies, what, subject: name };
    }
  }
  return {
    relationships,
    endpoints,
    pairs: { count: pairs, what: "Too many instances are related to each other" },
  };
}

function countBy(keys: readonly string[]): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const key of keys) counts.set(key, (counts.get(key) ?? 0) + 1);
  return counts;
}
