/**
 * Reads from the shared disk which instances are pinned to a host by data, either written on that host or transferred
 * to it.
 */
import type { JsonObject } from "../../../core/base/mod.ts";
import type { SimulatedCluster } from "../../../core/sim/cluster/mod.ts";
import { parseData } from "../../../core/yaml/mod.ts";
import type { SeenGraph } from "./state_witness.ts";

interface SeenHold {
  readonly users: readonly string[];
  readonly directory: { readonly id: string };
}

/** Returns the ids of a service's instances that have data on a host, and the ids of their directories. */
export function heldOn(
  { shared }: SimulatedCluster,
  service: string,
  host: string,
  graph: SeenGraph | undefined,
): ReadonlySet<string> {
  const brought = (graph?.instances ?? []).filter((each) =>
    each.host === host && each.restores !== undefined && !each.restores.startsWith("empty ")
  ).flatMap(({ id }) => [id, id.replace("data-", "web-")]);
  const text = shared.text(`/namespaces/default/service/${service}/observed/${host}.yaml`);
  if (text === undefined) return new Set(brought);
  const { holds = [] } = (parseData(text) as JsonObject).spec as { holds?: readonly SeenHold[] };
  return new Set([
    ...brought,
    ...holds.flatMap(({ users, directory }) => [...users, directory.id]),
  ]);
}
