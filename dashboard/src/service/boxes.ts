import type { ConnectionView, InstanceView } from "../api/types.ts";
import { byState, shouldRun } from "../states.ts";

/** A node in the service's graph, with its instances, resources and dependencies. */
export interface Box {
  readonly id: string;
  readonly type: string;
  /** The node's instances, worst state first. */
  readonly instances: readonly InstanceView[];
  /**
   * The directories and other resources that the node uses. Ports are excluded, because they are shown next to each
   * instance.
   */
  readonly resources: readonly string[];
  /** The resources that are networks. */
  readonly networks?: ReadonlySet<string>;
  readonly edges: readonly { readonly target: string }[];
  /**
   * The number of nodes of one type that this box represents, if the service has too many nodes to show individually.
   */
  readonly nodes?: number;
}

/** Above this number of boxes the graph is unreadable, so healthy nodes are grouped by type. */
const boxesMax = 60;

export function nodeOf({ node, id }: Pick<InstanceView, "node" | "id">): string {
  return node ?? id;
}

/** Returns the index suffix of an instance id (`12` for `web-12`), or an empty string if the id has no suffix. */
export function instanceSuffix({ id, node }: Pick<InstanceView, "node" | "id">): string {
  return node !== undefined && id.startsWith(`${node}-`) ? id.slice(node.length + 1) : "";
}

/** Returns the instances that run a program, as opposed to resources such as ports, directories and files. */
export function programsOf(instances: readonly InstanceView[]): readonly InstanceView[] {
  return instances.filter(({ runs }) => runs);
}

/** Builds one box per node that runs a program. A resource is listed in the box of the node that uses it. */
export function boxesOf(
  instances: readonly InstanceView[],
  connections: readonly ConnectionView[],
): ReadonlyMap<string, Box> {
  const byId = new Map(instances.map((each) => [each.id, each]));
  const programs = Map.groupBy(programsOf(instances), nodeOf);
  const dependencies = new Map<string, Set<string>>();
  const held = new Map<string, Set<string>>();
  const add = (to: Map<string, Set<string>>, node: string, other: string) =>
    to.set(node, (to.get(node) ?? new Set()).add(other));
  for (const { source, target } of connections) {
    const [from, to] = [byId.get(source), byId.get(target)];
    if (!from?.runs || !to) continue;
    if (to.runs) add(dependencies, nodeOf(from), nodeOf(to));
    else if (to.attributes.port === undefined) add(held, nodeOf(from), nodeOf(to));
  }
  const networks = new Set(instances.filter(({ type }) => type === "Network").map(nodeOf));
  const boxes = [...programs].map(([id, instances]): Box => ({
    id,
    type: instances[0].type,
    instances: instances.toSorted((a, b) => byState(a.state, b.state)),
    resources: [...held.get(id) ?? []],
    ...(networks.size > 0 && { networks }),
    edges: [...dependencies.get(id) ?? []].map((target) => ({ target })),
  }));
  return new Map((boxes.length > boxesMax ? grouped(boxes) : boxes).map((each) => [each.id, each]));
}

/** Whether every instance of the box that should run is ready. */
export function isHealthy({ instances }: Box): boolean {
  return instances.every((instance) => !shouldRun(instance) || instance.state === "ready");
}

/** Whether `box` has waiting instances and its dependency `target` is unhealthy. */
export function isBlockedBy(box: Box, target: Box): boolean {
  return box.instances.some(({ state }) => state === "waits") && !isHealthy(target);
}

/** Merges healthy nodes into one box per type. Unhealthy nodes keep their own boxes. */
function grouped(boxes: readonly Box[]): readonly Box[] {
  const groupOf = new Map(boxes.map((box) => [box.id, isHealthy(box) ? `${box.type} …` : box.id]));
  return [...Map.groupBy(boxes, ({ id }) => groupOf.get(id)!)].map(([id, members]): Box => {
    if (members.length === 1) return { ...members[0], id, edges: targets(members) };
    return {
      id,
      type: members[0].type,
      instances: members.flatMap(({ instances }) => instances),
      resources: [],
      edges: targets(members),
      nodes: members.length,
    };
  });

  function targets(members: readonly Box[]) {
    const found = new Set(
      members.flatMap(({ edges }) => edges.map(({ target }) => groupOf.get(target)!)),
    );
    return [...found].map((target) => ({ target }));
  }
}

/** Maps each instance id to the port that the instance listens on. */
export function portsOf(
  instances: readonly InstanceView[],
  connections: readonly ConnectionView[],
): ReadonlyMap<string, string> {
  const ports = new Map(
    instances.flatMap(({ id, attributes: { port }, runs }) =>
      port === undefined || runs ? [] : [[id, String(port)]]
    ),
  );
  const found = new Map<string, string>();
  for (const { source, target } of connections) {
    const port = ports.get(target);
    if (port !== undefined && !found.has(source)) found.set(source, `:${port}`);
  }
  return found;
}
