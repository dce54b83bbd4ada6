/** Checks sites from the position of this host's fronts. */
import {
  formatServiceRef,
  formatSite,
  message,
  type Problem,
  problem,
  sameJson,
  type ServiceRef,
  suggest,
} from "../../../base/mod.ts";
import type { ServedSite } from "../../../mesh/mod.ts";
import type { SiteFault } from "../../runtime/members/maintenance_requests.ts";
import { sitesIn } from "../../../plan/mod.ts";
import { ipv4Only, isIpv6 } from "../../services/path/ipv6_ports.ts";
import type { SitesContext } from "./sites_context.ts";

const connectTimeoutMs = 2_000;
const replicasTriedMax = 4;

/** Returns the first of a service's sites that a front on this host has not loaded with its current settings, or cannot forward to any replica. */
export async function checkLocalFronts(
  context: SitesContext,
  { service, sites }: { readonly service: string; readonly sites: readonly string[] },
): Promise<SiteFault | undefined> {
  const { loaded, loading, pending } = context.siteWatcher;
  // A reload in progress may remove a replica that has just returned.
  for (const all of [...loaded.length > 0 ? loaded : [[]], ...loading]) {
    const own = all.filter((each) => formatServiceRef(each) === service);
    const routes = new Map(own.map((each) => [formatSite(each), each]));
    const graph = own[0] && await context.store.graph(own[0]).newest();
    const wanted = new Map(
      sitesIn(graph?.spec.clout).map((each) => [formatSite(each), each.settings]),
    );
    const reached = new Set<string>();
    for (const site of sites) {
      const route = routes.get(site);
      if (route === undefined || !sameJson(route.settings, wanted.get(site))) {
        return { site, kind: "no-route" };
      }
      const fault = reached.has(route.backend) ? undefined : await checkReplicas(context, route);
      // The replicas of an outdated configuration may be gone, which is the front's fault.
      if (fault?.replica && pending.some((each) => formatSite(each) === site)) {
        return { site, kind: "no-route" };
      }
      if (fault) return fault;
      reached.add(route.backend);
    }
  }
}

/** Returns `undefined` if a replica of the site accepts a connection. */
export async function checkReplicas(
  { probes }: Pick<SitesContext, "probes">,
  route: ServedSite,
): Promise<SiteFault | undefined> {
  const site = formatSite(route);
  if (route.to.length === 0) return { site, kind: "no-replica" };
  const results = await Promise.all(
    route.to.slice(0, replicasTriedMax).map(({ address, port }) =>
      probes.tcp(address, port!, connectTimeoutMs)
    ),
  );
  if (results.some(({ ok }) => ok)) return undefined;
  const [{ instance: id, host, port }] = route.to;
  return {
    site,
    kind: "no-connection",
    replica: { id, host, port: port!, detail: results[0].detail },
  };
}

export function siteProblem(
  { membership }: Pick<SitesContext, "membership">,
  ref: ServiceRef,
  frontHost: string,
  { site, kind, replica }: SiteFault,
): Problem {
  const front = `The front on host "${frontHost}"`;
  const what = `The site ${site} does not work`;
  if (replica === undefined) {
    return problem("AGENT_SITE_UNREACHABLE", {
      what,
      why: `${front} has not loaded ${
        kind === "no-route" ? "the site" : "any replica of the site"
      }`,
      fix: kind === "no-route"
        ? message("Look for a problem of the front or its host: ", suggest("cluster status"))
        : message(
          "If the replicas are restarting, wait. If one is ready, look for a problem of the front or its host: ",
          suggest("cluster status"),
        ),
    });
  }
  const firewall = replica.host === frontHost
    ? ""
    : ", and that no firewall blocks it between the hosts";
  const address = membership.api(replica.host)?.host;
  const listening = isIpv6(address)
    ? `The host has the IPv6 address ${address}, and ${ipv4Only}. For any other program, check that it listens on the site's port for IPv6`
    : "Check that the program listens on the site's port (in a container: the container's port), not only on 127.0.0.1";
  return problem("AGENT_SITE_UNREACHABLE", {
    what,
    why:
      `${front} cannot connect to ${replica.id} at port ${replica.port} of host "${replica.host}": ${replica.detail}`,
    fix: message(
      `${listening}${firewall}. `,
      "If it starts slowly, give it a health check. See its log: ",
      suggest(`service logs ${formatServiceRef(ref)} ${replica.id}`),
    ),
  });
}
