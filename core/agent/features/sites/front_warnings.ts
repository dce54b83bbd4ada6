/** Reports the site errors of a front's own service, for its deploy and for `why`. One site must not fail the whole front. */
import { formatServiceRef, type Problem } from "../../../base/mod.ts";
import { askHosts, isOlderAgent, unknownHostWarning } from "../../runtime/members/ask_hosts.ts";
import { type ServiceState, servingPhaseOf } from "../../services/state/service_state.ts";
import { responseTimeoutMs } from "./check_sites.ts";
import { siteErrorsFileOf } from "./fronts.ts";
import { localSiteErrors, siteErrorProblem, siteErrorsMax } from "./site_errors.ts";
import type { SitesContext } from "./sites_context.ts";
import { unmanagedFrontWarnings } from "./unmanaged_fronts.ts";

/** Also warns about the fronts that serve without an agent. */
export async function frontWarnings(
  context: SitesContext,
  state: ServiceState,
): Promise<Problem[]> {
  return [
    ...await unmanagedFrontWarnings(context, state),
    ...await siteErrorWarnings(context, state),
  ];
}

async function siteErrorWarnings(
  context: SitesContext,
  state: ServiceState,
): Promise<Problem[]> {
  const hosts = state.instances.filter((each) =>
    siteErrorsFileOf(state.graph?.spec.clout.vertexes.get(each.vertex)) !== undefined &&
    each.want === "running" && servingPhaseOf(state, each) === "ready"
  ).map(({ host }) => host);
  if (hosts.length === 0) return [];
  const request = { ask: "sites", service: formatServiceRef(state.ref), sites: [] } as const;
  const answers = await askHosts(context, hosts, {
    timeoutMs: responseTimeoutMs,
    local: () => localSiteErrors(context, request),
    remote: async (peer) => (await peer.upkeep(request)).warnings ?? [],
  });
  return [...answers].flatMap(([host, { unknown, value = [] }]) => {
    if (unknown && !isOlderAgent(unknown)) {
      const what = `Cannot check whether the front on host "${host}" serves all sites`;
      return [unknownHostWarning(what, host, unknown)];
    }
    return value.map((line): Problem => ({ ...siteErrorProblem(host, line), severity: "warning" }));
  }).slice(0, siteErrorsMax);
}
