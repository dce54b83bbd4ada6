import type { Clout } from "../../clout/mod.ts";
import type { Instance } from "../instances/instance.ts";
import type { Resources } from "./inventory.ts";
import { requestsOf } from "../graph/resources.ts";

/** A service's usage of one host. */
export interface ServiceHostUsage {
  readonly host: string;
  /** The number of desired instances on the host. */
  readonly wanted: number;
  /** The resources that the instances reserve, including instances that are not yet removed. */
  readonly requests: Required<Resources>;
}

/** Returns a service's usage of each host. Instances that their host has removed reserve no resources. */
export function usageByHost(
  clout: Clout | undefined,
  instances: readonly Instance[],
  isRemoved: (instance: Instance) => boolean = () => false,
): readonly ServiceHostUsage[] {
  const hosts = Map.groupBy(instances, ({ host }) => host);
  return [...hosts].map(([host, there]) => {
    const requests = { cpus: 0, memoryBytes: 0 };
    for (const each of there) {
      const vertex = clout?.vertexes.get(each.vertex);
      if (vertex === undefined || isRemoved(each)) continue;
      add(requests, requestsOf(vertex));
    }
    return { host, wanted: there.filter(({ want }) => want !== "absent").length, requests };
  });
}

/** Sums the reserved resources of several services, by host. */
export function sumUsage(
  services: Iterable<readonly ServiceHostUsage[]>,
): Map<string, Required<Resources>> {
  const all = new Map<string, Required<Resources>>();
  for (const hosts of services) {
    for (const { host, requests } of hosts) {
      const sum = all.get(host) ?? { cpus: 0, memoryBytes: 0 };
      add(sum, requests);
      all.set(host, sum);
    }
  }
  return all;
}

function add(
  sum: { cpus: number; memoryBytes: number },
  { cpus, memoryBytes }: Required<Resources>,
): void {
  sum.cpus += cpus;
  sum.memoryBytes += memoryBytes;
}
