/** Warns about fronts that still accept connections although their hosts count as down, as after the agent has stopped. */
import { message, type Problem, problem, suggest } from "../../../base/mod.ts";
import { hasFronts, sitesIn } from "../../../plan/mod.ts";
import { replicaPorts } from "../../engine/reconcile/draining/replica_ports.ts";
import type { Front } from "../../services/items/draining_fronts.ts";
import type { ServiceState } from "../../services/state/service_state.ts";
import { readFronts } from "./fronts.ts";
import type { SitesContext } from "./sites_context.ts";

const connectTimeoutMs = 1_000;

export async function unmanagedFrontWarnings(
  context: SitesContext,
  { graph }: ServiceState,
): Promise<Problem[]> {
  const { membership, store } = context;
  if (membership.away().length === 0) return [];
  if (sitesIn(graph?.spec.clout).length === 0 && !hasFronts(graph?.spec.clout)) return [];
  const { all } = await readFronts({ store, presence: membership });
  const away = all.filter(({ instance, service }) => service.away.has(instance.host));
  const serving = await Promise.all(
    away.map(async (front) =>
      await acceptsConnections(context, front) ? [front.instance.host] : []
    ),
  );
  return [...new Set(serving.flat())].map((host) =>
    problem("AGENT_SITE_UNREACHABLE", {
      severity: "warning",
      what: `The front on host "${host}" still serves, but gets no changes`,
      why:
        "The host's agent is down. Clients that connect to that host get the sites' old replicas and restrictions",
      fix: message(
        "Start the agent, or send no clients to the host. See: ",
        suggest(`host show ${host}`),
      ),
    })
  );
}

async function acceptsConnections(
  { probes, snapshots }: SitesContext,
  { instance, service }: Front,
): Promise<boolean> {
  const [address] = (await snapshots.addressesOf([instance])).values();
  if (address === undefined) return false;
  const results = await Promise.all(
    [...replicaPorts(service, instance).onHost].map((port) =>
      probes.tcp(address, port, connectTimeoutMs)
    ),
  );
  return results.some(({ ok }) => ok);
}
