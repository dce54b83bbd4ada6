/** Finds the routes that overlap the subnet of a container network on this host. */
import type { ServiceRef } from "../../../base/mod.ts";
import { overlaps, subnetClaim } from "../../../plan/mod.ts";
import type { Route } from "../../../ports/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import { readDesiredState } from "../../services/state/service_state.ts";

export interface RouteOverlap {
  readonly subnet: string;
  readonly route: Route;
  /** The kernel prefers the longest prefix, so a route that is larger than the subnet takes none of the subnet's traffic. */
  readonly isDiverting: boolean;
  /** The services that use the subnet on this host. Empty if podman chose the subnet, or if the network is not managed. */
  readonly services: readonly ServiceRef[];
}

type Parts = Pick<AgentContext, "host" | "membership" | "own" | "store">;

/** Reads shared storage only if there is an overlap. */
export async function findRouteOverlaps(
  context: Parts,
  routes: readonly Route[],
): Promise<RouteOverlap[]> {
  const others = routes.filter((each) => !isPodmanBridge(each));
  const found = routes.filter(isPodmanBridge).flatMap(({ destination: subnet }) =>
    others.filter(({ destination }) => overlaps(destination, subnet)).map((route) => (
      { subnet, route, isDiverting: prefixLength(route.destination) >= prefixLength(subnet) }
    ))
  );
  if (found.length === 0) return [];
  const used = await localSubnets(context);
  return found.map((each) => ({
    ...each,
    services: used.filter(({ subnet }) => overlaps(subnet, each.subnet)).map(({ ref }) => ref),
  }));
}

function isPodmanBridge({ device }: Route): boolean {
  return /^(cni-)?podman/.test(device);
}

function prefixLength(subnet: string): number {
  return Number(subnet.split("/")[1]);
}

async function localSubnets(
  { host, membership, own, store }: Parts,
): Promise<{ readonly ref: ServiceRef; readonly subnet: string }[]> {
  const found = [];
  for (const ref of await own.ledger.services()) {
    const { graph, instances } = await readDesiredState(store, ref, membership);
    for (const { claims, vertex } of instances.filter((each) => each.host === host)) {
      const subnet = claims.find(({ kind }) => kind === subnetClaim)?.key ??
        graph?.spec.clout.vertexes.get(vertex)?.properties.get("subnet");
      if (typeof subnet === "string") found.push({ ref, subnet });
    }
  }
  return found;
}
