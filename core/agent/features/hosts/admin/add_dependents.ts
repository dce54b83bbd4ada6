import { mapAtOnce } from "../../../../base/mod.ts";
import { isOpenToServices, partsOfInstanceId } from "../../../../plan/mod.ts";
import { DependencyGraph } from "../../../../rehearse/mod.ts";
import { skipDamaged, type Store } from "../../../../store/mod.ts";
import type { RehearsedInstance } from "./rehearsal_views.ts";
import type { PreparedService } from "./rehearsed_services.ts";

const readsMax = 16;

/** Adds to each instance with downtime the nodes that depend on it. `checkTime` throws if the rehearsal has timed out. */
export async function addDependents(
  store: Pick<Store, "services" | "graph">,
  instances: readonly RehearsedInstance[],
  services: readonly PreparedService[],
  checkTime: () => void,
): Promise<RehearsedInstance[]> {
  const down = instances.filter(({ awayMs }) => awayMs !== 0);
  const graphs = new Map<string, DependencyGraph>();
  for (const [namespace, rows] of Map.groupBy(down, ({ ref }) => ref.namespace)) {
    const names = new Set(rows.map(({ ref }) => ref.service));
    const clouts = new Map(
      services.map(({ rehearsed }) => rehearsed.placing)
        .filter(({ ref }) => ref.namespace === namespace && names.has(ref.service))
        .map(({ ref, clout }) => [ref.service, clout!]),
    );
    const isShared = clouts.values().some(({ vertexes }) =>
      vertexes.values().some(isOpenToServices)
    );
    const others = isShared ? await store.services(namespace) : [];
    await mapAtOnce(others.filter(({ service }) => !names.has(service)), readsMax, async (ref) => {
      checkTime();
      const graph = await store.graph(ref).listed().catch(skipDamaged);
      if (graph) clouts.set(ref.service, graph.spec.clout);
    });
    graphs.set(namespace, new DependencyGraph([...clouts].sort(([a], [b]) => a < b ? -1 : 1)));
  }
  return instances.map((each) => {
    const { ref: { namespace, service }, instance, awayMs } = each;
    if (awayMs === 0) return each;
    const dependents = graphs.get(namespace)!
      .dependentsOf({ service, node: partsOfInstanceId(instance).node })
      .map(({ service, node }) => ({ ref: { namespace, service }, node }));
    return dependents.length > 0 ? { ...each, dependents } : each;
  });
}
