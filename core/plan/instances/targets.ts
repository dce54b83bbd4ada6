import type { Clout, Edge } from "../../clout/mod.ts";
import type { Instance } from "./instance.ts";
import { targetOf, targetsAllReplicas } from "./links.ts";
import { partsOfInstanceId } from "./names.ts";

/** Resolves requirements to their target instances within a placed service. */
export class Targets {
  readonly #clout: Clout;
  readonly #byVertex: ReadonlyMap<string, readonly Instance[]>;
  readonly #byNode = new Map<string | undefined, readonly Instance[]>();

  constructor(clout: Clout, instances: readonly Instance[]) {
    this.#clout = clout;
    this.#byVertex = Map.groupBy(instances, ({ vertex }) => vertex);
  }

  /**
   * Returns the instance that `targetOf` chooses, or all replicas in index order if the relationship targets all
   * replicas.
   */
  of(source: Instance, edge: Edge): readonly Instance[] {
    if (!targetsAllReplicas(edge)) {
      const target = targetOf(source, edge, this.#byVertex.get(edge.target) ?? []);
      return target ? [target] : [];
    }
    const copies = this.replicas(edge);
    const wanted = copies.filter(({ want }) => want !== "absent");
    return wanted.length > 0 ? wanted : copies;
  }

  /**
   * Returns all replicas of a relationship's target node in index order, including tombstones. If the template names
   * one specific vertex, returns only the replicas of that vertex.
   */
  replicas({ target, isExact }: Edge): readonly Instance[] {
    if (isExact) return this.#byVertex.get(target) ?? [];
    const nodeOf = (vertex: string) => this.#clout.vertexes.get(vertex)?.name;
    const node = nodeOf(target);
    let copies = this.#byNode.get(node);
    if (copies === undefined) {
      // A node with a `count` has one vertex per replica.
      copies = [...this.#byVertex].flatMap(([vertex, each]) => nodeOf(vertex) === node ? each : [])
        .sort((a, b) => partsOfInstanceId(a.id).index - partsOfInstanceId(b.id).index);
      this.#byNode.set(node, copies);
    }
    return copies;
  }
}
