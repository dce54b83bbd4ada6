/** Writes the references of a graph to the index, before the graph itself is written. */
import type { ServiceRef } from "../../../base/mod.ts";
import type { Clout } from "../../../clout/mod.ts";
import { externalNodesIn, offeredAccounts, resolveName } from "../../../plan/mod.ts";
import type { Store } from "../../../store/mod.ts";
import { writtenDataPaths } from "../data/kept_data.ts";
import { secretsNamedIn } from "../state/secrets_read.ts";
import type { ServiceState } from "../state/service_state.ts";
import { pathKeys, secretKey, serviceKey } from "./find_referrers.ts";

/** A new kind of key needs a new capability in place of `reference-index`, so that the index is rebuilt after the upgrade. */
export function keysOf(ref: ServiceRef, clout: Clout | undefined): string[] {
  if (clout === undefined) return [];
  const { namespace } = ref;
  return [
    ...new Set([
      ...externalNodesIn(clout).values().map(({ service }) =>
        serviceKey(resolveName(service, ref))
      ),
      ...secretsNamedIn(clout).keys().map((name) => secretKey({ namespace, name })),
      ...offeredAccounts(clout).flatMap(({ secret }) =>
        secret ? secretKey({ namespace, name: secret }) : []
      ),
      ...writtenDataPaths(clout).values().flatMap(pathKeys),
    ]),
  ];
}

/**
 * Indexes the graph that is about to replace a service's current graph.
 *
 * A key that the current graph lacks always gets a new reference, so any host may remove the references that the current graph does
 * not need. The references that only the new graph drops stay until a later change, because this deploy can still fail.
 */
export async function indexNextGraph(
  store: Store,
  { graph, ref }: Pick<ServiceState, "graph" | "ref">,
  clout: Clout,
): Promise<void> {
  const base = graph?.generation ?? 0;
  const [before, after] = [new Set(keysOf(ref, graph?.spec.clout)), new Set(keysOf(ref, clout))];
  if (before.size + after.size === 0) return;
  const stored = await store.references.of(ref);
  const isIndexed = (key: string): boolean =>
    before.has(key) && stored.some((each) => each.generation <= base && each.hasKey(key));
  await store.references.add(ref, [...after].filter((key) => !isIndexed(key)), base + 1);
  // A failover keeps all keys, and must not wait for the removal of a file that a dead NFS client holds.
  if (stored.length === 0 || before.symmetricDifference(after).size === 0) return;
  // The graph is read after the references, because the service may have been deleted and recreated since `graph` was read.
  const newest = await store.graph(ref).newest();
  const needed = keysOf(ref, newest?.spec.clout);
  await store.references.remove(
    ref,
    stored.filter((each) =>
      each.generation <= (newest?.generation ?? 0) && !needed.some((key) => each.hasKey(key))
    ),
  );
}
