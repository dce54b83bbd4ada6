/**
 * Warns about nodes whose replicas all share one host although another host could run one of them. The planner decides that from the
 * stored facts of the hosts. No host or plugin is asked, so a missing program on the other host is not noticed.
 */
import {
  formatServiceRef,
  mapConcurrently,
  message,
  type ServiceRef,
  suggest,
} from "../../../base/mod.ts";
import { type HostInventory, planService } from "../../../plan/mod.ts";
import { sha256, skipDamaged, type Store } from "../../../store/mod.ts";
import { instancesOf } from "../../services/state/service_state.ts";
import type { ServiceSummary } from "../../services/state/summary_cache.ts";
import type { CrowdedNode } from "../../services/status/crowded_nodes.ts";
import { causeOf, type FoundCause } from "../../services/status/service_cause.ts";
import { type InventoryContext, takeInventory } from "../deploy/inventory.ts";

const readsMax = 16;

/** Caches the planner's answer until the hosts change. An entry ends with the service's summary. */
const answers = new WeakMap<
  readonly CrowdedNode[],
  { readonly hostsDigest: string; readonly causes: readonly FoundCause[] }
>();

export async function spreadingCauses(
  context: InventoryContext,
  services: readonly ServiceSummary[],
): Promise<FoundCause[]> {
  const candidates = services.filter(({ crowded, own }) => crowded && own.phase === "ready");
  if (candidates.length === 0 || (await context.store.hosts()).length < 2) return [];
  const reservesResources = candidates.some(({ hosts }) =>
    hosts.some(({ requests }) => requests.cpus > 0 || requests.memoryBytes > 0)
  );
  const hosts = await takeInventory(context, {
    shares: true,
    ...(reservesResources && { requests: {} }),
  }).catch(skipDamaged);
  if (hosts === undefined) return [];
  const hostsDigest = sha256(
    JSON.stringify(hosts.map(({ claims: _claims, listeners: _listeners, ...rest }) => rest)),
  );
  const found = await mapConcurrently(candidates, readsMax, async (service) => {
    const known = answers.get(service.crowded!);
    if (known?.hostsDigest === hostsDigest) return known.causes;
    const causes = await checkService(context.store, service, hosts).catch(skipDamaged) ?? [];
    answers.set(service.crowded!, { hostsDigest, causes });
    return causes;
  });
  return found.flat();
}

async function checkService(
  store: Store,
  { crowded = [], hosts: usage, view: { ref } }: ServiceSummary,
  inventory: readonly HostInventory[],
): Promise<FoundCause[]> {
  const [asked, graph] = await Promise.all([store.asked(ref).listed(), store.graph(ref).listed()]);
  if (graph === undefined) return [];
  const [{ clout }, instances] = [graph.spec, instancesOf(graph)];
  // The planner adds the service's own reservations.
  const hosts = inventory.map((host): HostInventory => {
    const own = usage.find((each) => each.host === host.id)?.requests;
    if (own === undefined || host.used === undefined) return host;
    const { cpus = 0, memoryBytes = 0 } = host.used;
    return { ...host, used: { cpus: cpus - own.cpus, memoryBytes: memoryBytes - own.memoryBytes } };
  });
  const { changes } = planService({
    ...{ ref, baseGeneration: graph.generation, clout, hosts, scale: asked?.spec.scale },
    before: { clout, instances },
    resolvePlugin: () => ({ plugin: "", digest: "" }),
    isAsBefore: true,
    spread: new Set(crowded.map(({ last }) => last)),
  });
  const nameOf = (host: string): string => hosts.find(({ id }) => id === host)?.name ?? host;
  return crowded.flatMap((each) => {
    const move = changes.find(({ change, id }) => id === each.last && change === "move");
    return move ? [warning(ref, each, nameOf(each.host), nameOf(move.host))] : [];
  });
}

function warning(
  ref: ServiceRef,
  { count, host, last, node }: CrowdedNode,
  from: string,
  to: string,
): FoundCause {
  const service = formatServiceRef(ref);
  const cause = causeOf("replicas", `${service}/${node}`, {
    what: `All ${count} replicas of "${node}" run on host "${from}"`,
    why: "If that host fails, all of them stop",
    fix: message("Move a replica: ", suggest(`service move ${service} ${last} --to ${to}`)),
  });
  return { ref, cause: { ...cause, host, isWarning: true } };
}
