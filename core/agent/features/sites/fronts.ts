/** Finds the fronts, which are clients of every replica that has sites: for connection draining, `open_to` and a deploy's warning. */
import {
  formatServiceRef,
  isSameService,
  message,
  type Problem,
  problem,
  type ServiceRef,
  suggest,
} from "../../../base/mod.ts";
import type { Clout, Vertex } from "../../../clout/mod.ts";
import { hasFronts, hasSites, servesSites, sitesIn } from "../../../plan/mod.ts";
import { isDamaged, skipDamaged, type Store } from "../../../store/mod.ts";
import type { Membership } from "../../runtime/members/membership.ts";
import {
  isAsWanted,
  type Presence,
  readServiceState,
  type ServiceState,
} from "../../services/state/service_state.ts";
import { readSiteHolders } from "./site_claims.ts";
import type { DrainingFronts, Front } from "../../services/items/draining_fronts.ts";

const sitesPerSecond = 50;
/** After its host's last heartbeat, a front with a lease may keep a floating address for this long. */
const leaseMs = 11_000;

export interface Fronts {
  readonly all: readonly Front[];
  /** False if a damaged document may hide a front. */
  readonly isComplete: boolean;
}

interface Sources {
  readonly store: Store;
  readonly presence: Presence;
}

export async function readFronts({ store, presence }: Sources): Promise<Fronts> {
  const holders = await readSiteHolders(store).catch(skipDamaged);
  const all: Front[] = [];
  let isComplete = holders !== undefined;
  for (const { namespace, service: name } of holders?.filter(({ isFront }) => isFront) ?? []) {
    try {
      const service = await readServiceState(
        store,
        { namespace, service: name },
        presence,
        "newest",
      );
      const instances = service.instances.filter(({ vertex }) =>
        servesSites(service.graph?.spec.clout.vertexes.get(vertex))
      );
      all.push(...instances.map((instance) => ({ instance, service })));
    } catch (error) {
      if (!isDamaged(error)) throw error;
      isComplete = false;
    }
  }
  return { all, isComplete };
}

/** Returns the file in which a front lists its site errors, or `undefined` if the node has none. */
export function siteErrorsFileOf(node: Vertex | undefined): string | undefined {
  return frontVariable(node, "SITE_ERRORS_FILE");
}

/** Returns the file by which the agent renews a front's lease, or `undefined` if the node has none. */
export function leaseFileOf(node: Vertex | undefined): string | undefined {
  return frontVariable(node, "SITE_LEASE_FILE");
}

function frontVariable(node: Vertex | undefined, name: string): string | undefined {
  const environment = servesSites(node) ? node!.properties.get("environment") : undefined;
  const path = environment instanceof Map ? environment.get(name) : undefined;
  return typeof path === "string" ? path : undefined;
}

/** Returns the hosts on which a front runs. A front that is being stopped or removed counts until its host has done so. */
export function hostsOfFronts({ all }: Fronts): string[] {
  const active = all.filter(({ instance, service }) =>
    instance.want === "running" ||
    !service.away.has(instance.host) && !isAsWanted(service, instance)
  );
  return [...new Set(active.map(({ instance }) => instance.host))].sort();
}

/** Reads the fronts that may send requests to a service. `clout` is the current or a planned graph of the service. */
export async function readDrainingFronts(
  state: ServiceState,
  clout: Clout,
  sources: Sources & { readonly presence: Pick<Membership, "stillMs"> },
): Promise<DrainingFronts> {
  const { presence, store } = sources;
  const holders = await readSiteHolders(store).catch(skipDamaged);
  if (!holders?.some((each) => each.sites && isSameService(each, state.ref))) {
    return { fronts: [], former: new Set() };
  }
  const previous = state.graph?.spec.clout === clout
    ? await store.graph(state.ref).at(state.graph.generation - 1).catch(skipDamaged)
    : state.graph;
  const now = vertexesWithSites(clout);
  const former = previous
    ? vertexesWithSites(previous.spec.clout).difference(now)
    : new Set<string>();
  const { all } = await readFronts(sources);
  // A host counts as down before its front's lease has expired, and only its agent may have stopped.
  const mayHaveLease = ({ instance, service }: Front): boolean => {
    const stillMs = presence.stillMs(instance.host);
    return stillMs > 0 && stillMs < leaseMs &&
      leaseFileOf(service.graph?.spec.clout.vertexes.get(instance.vertex)) !== undefined;
  };
  const fronts = all.filter((front) =>
    front.instance.want === "running" &&
    (!front.service.away.has(front.instance.host) || mayHaveLease(front))
  );
  return { fronts, former, reloadMs: reloadAllowanceMs(holders) };
}

/** Returns the time that is added to each wait for the fronts, because a reload loads the certificates of all sites. */
export function reloadAllowanceMs(
  holders: readonly { readonly sites?: readonly string[] }[] = [],
): number {
  return Math.floor(
    holders.reduce((sum, { sites = [] }) => sum + sites.length, 0) / sitesPerSecond,
  ) * 1_000;
}

/** Warns if a graph has sites that no front would serve. */
export async function missingFrontWarnings(
  ref: ServiceRef,
  clout: Clout,
  sources: Sources,
): Promise<Problem[]> {
  if (sitesIn(clout).length === 0 || hasFronts(clout)) return [];
  const { all, isComplete } = await readFronts(sources);
  const others = all.filter(({ service }) => !isSameService(service.ref, ref));
  if (!isComplete || others.some(({ instance }) => instance.want === "running")) return [];
  const stopped = others.filter(({ instance }) => instance.want === "stopped");
  return [noFrontProblem(ref, stopped.map(({ service }) => service.ref))];
}

/** Names a stopped front only if it is in the namespace of the service with the sites. */
export function noFrontProblem(ref: ServiceRef, stoppedFronts: readonly ServiceRef[]): Problem {
  const stopped = stoppedFronts.find(({ namespace }) => namespace === ref.namespace);
  return problem("AGENT_NO_FRONT", {
    severity: "warning",
    what: "The service's sites are not served yet",
    why: "No front runs in this cluster",
    fix: stopped
      ? message("Start the front: ", suggest(`service start ${formatServiceRef(stopped)}`))
      : message(
        "Deploy a front: ",
        suggest("service deploy front library/front", "defaultNamespace"),
      ),
  });
}

function vertexesWithSites(clout: Clout): Set<string> {
  return new Set(
    clout.vertexes.values().filter((each) => hasSites(clout, each)).map(({ id }) => id),
  );
}
