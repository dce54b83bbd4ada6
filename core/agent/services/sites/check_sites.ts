/** Asks the hosts of the live fronts whether a service's sites work, for a deploy and for `why`. */
import { formatServiceRef, formatSite, type Problem, problem } from "../../../base/mod.ts";
import { sitesIn } from "../../../plan/mod.ts";
import { askHosts, isOlderAgent, unknownHostWarning } from "../../runtime/members/ask_hosts.ts";
import type { ServicesContext } from "../services_context.ts";
import { type ServiceState, servingPhaseOf } from "../state/service_state.ts";
import { readFronts } from "./fronts.ts";
import { checkLocalFronts, siteProblem } from "./local_site_check.ts";

const responseTimeoutMs = 5_000;

export interface SiteCheck {
  /** Set if a site is known not to work. */
  readonly failure?: Problem;
  /** A warning for each front host that did not answer. */
  readonly unknown: readonly Problem[];
}

/** The hosts in `confirmed` are not asked. The function adds the hosts whose fronts serve all sites. */
export async function checkSites(
  context: ServicesContext,
  state: ServiceState,
  confirmed = new Set<string>(),
): Promise<SiteCheck> {
  const sites = runningSites(state);
  if (sites.length === 0) return { unknown: [] };
  const { all } = await readFronts({ store: context.store, presence: context.membership });
  const wanted = all.filter(({ instance }) => instance.want === "running");
  const live = wanted.filter(({ instance, service }) =>
    !["failed", "lost", "stopped"].includes(servingPhaseOf(service, instance))
  );
  if (live.length === 0 && wanted.length > 0) {
    return { failure: noLiveFront(sites[0]), unknown: [] };
  }
  const request = { ask: "sites", service: formatServiceRef(state.ref), sites } as const;
  const hosts = new Set(live.map(({ instance }) => instance.host)).difference(confirmed);
  const answers = await askHosts(context, hosts, {
    timeoutMs: responseTimeoutMs,
    local: () => checkLocalFronts(context, request),
    remote: async (peer) => (await peer.upkeep(request)).siteFault,
  });
  let failure: Problem | undefined;
  const unknown: Problem[] = [];
  for (const [host, answer] of answers) {
    if (answer.value) {
      // A replica that fails its own host's connection rules out the network.
      if (!failure || answer.value.replica?.host === host) {
        failure = siteProblem(state.ref, host, answer.value);
      }
    } else if (answer.unknown && !isOlderAgent(answer.unknown)) {
      const what = `Cannot check whether the front on host "${host}" serves ${sites[0]}`;
      unknown.push(unknownHostWarning(what, host, answer.unknown));
    } else confirmed.add(host);
  }
  return { failure, unknown };
}

/** Returns the sites that have a ready replica. The status of the replicas explains the other sites. */
function runningSites(state: ServiceState): string[] {
  const clout = state.graph?.spec.clout;
  const sites = sitesIn(clout);
  if (sites.length === 0) return [];
  const used = new Set(
    state.instances.filter((each) =>
      each.want === "running" && servingPhaseOf(state, each) === "ready"
    )
      .flatMap(({ vertex }) =>
        clout!.vertexes.get(vertex)?.edges.map(({ target }) => target) ?? []
      ),
  );
  return sites.filter(({ ports }) => ports.some((each) => used.has(each))).map(formatSite);
}

function noLiveFront(site: string): Problem {
  return problem("AGENT_SITE_UNREACHABLE", {
    what: `The site ${site} does not work`,
    why: "Every instance of the front has failed, or is on a host that is down",
    fix: "Repair the front. For the cause: khutulun cluster status",
  });
}
