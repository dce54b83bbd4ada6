import { type Clout, type Edge, edgeKey, hasType, type Vertex } from "../../../clout/mod.ts";
import { dependencyType, type Instance, Targets, targetsAllReplicas } from "../../../plan/mod.ts";

/** One relationship between two instances. */
export interface Link {
  /** `<source instance>.<requirement>.<index>`, and `.<target instance>` where the relationship leads to all copies. */
  readonly id: string;
  readonly edge: Edge;
  readonly source: Instance;
  readonly target: Instance;
}

/** The relationships of a service's instances, from both ends. */
export interface Wiring {
  /** Of an instance that is here and, on its way out, on another host too, the one that stays. */
  readonly byId: ReadonlyMap<string, Link>;
  /** By source instance (`placeOf`), in the order of the vertex's edges. */
  readonly outgoing: ReadonlyMap<string, readonly Link[]>;
  /** By target instance (`placeOf`), in the order of their ids. */
  readonly incoming: ReadonlyMap<string, readonly Link[]>;
}

/** Tells an instance from what is still to go of it on another host. */
export function placeOf({ id, host }: Pick<Instance, "id" | "host">): string {
  return `${id} on ${host}`;
}

/** Whether a relationship orders start and stop. */
export function isOrdering({ edge }: Pick<Link, "edge">): boolean {
  return hasType(edge, dependencyType);
}

/**
 * Returns the relationships that an instance waits for, out of all that it has. Where one leads to many copies, those that are not to
 * run or are out are not waited for, unless there are no others.
 */
export function awaitedLinks(
  links: readonly Link[],
  isOut: (instance: Instance) => boolean,
): readonly Link[] {
  const ordering = links.filter(isOrdering);
  if (!ordering.some(({ edge }) => targetsAllReplicas(edge))) return ordering;
  const serves = ({ target }: Link) => target.want === "running" && !isOut(target);
  const served = new Set(ordering.filter(serves).map(({ edge }) => edge));
  return ordering.filter((link) =>
    !targetsAllReplicas(link.edge) || !served.has(link.edge) || serves(link)
  );
}

/** What was made of instances last, for as long as somebody has them. */
const known = new WeakMap<
  readonly Instance[],
  { readonly clout: Clout; readonly wiring: Wiring }
>();

/**
 * Returns which instance each instance is related to.
 *
 * An edge between two vertexes becomes a link for each instance of its source, to one instance of its target or to all
 * (`Targets`).
 */
export function wire(clout: Clout, instances: readonly Instance[]): Wiring {
  const before = known.get(instances);
  if (before?.clout === clout) return before.wiring;
  const wiring = makeWiring(clout, instances);
  known.set(instances, { clout, wiring });
  return wiring;
}

function makeWiring(clout: Clout, instances: readonly Instance[]): Wiring {
  const targets = new Targets(clout, instances);
  const byId = new Map<string, Link>();
  const outgoing = new Map<string, Link[]>();
  const incoming = new Map<string, Link[]>();
  for (const source of instances) {
    const vertex: Vertex | undefined = clout.vertexes.get(source.vertex);
    for (const edge of vertex?.edges ?? []) {
      const key = `${source.id}.${edgeKey(edge)}`;
      const isOneOfMany = targetsAllReplicas(edge);
      for (const target of targets.of(source, edge)) {
        const id = isOneOfMany ? `${key}.${target.id}` : key;
        const link = { id, edge, source, target };
        if (source.want !== "absent" || !byId.has(id)) byId.set(id, link);
        push(outgoing, placeOf(source), link);
        push(incoming, placeOf(target), link);
      }
    }
  }
  return { byId, outgoing, incoming };
}

function push(map: Map<string, Link[]>, key: string, link: Link): void {
  const links = map.get(key);
  if (links) links.push(link);
  else map.set(key, [link]);
}
