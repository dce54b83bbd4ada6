/** Asks the hosts of the live fronts whether a service's sites work, for a deploy and for `why`. */
import { formatServiceRef, formatSite, type Problem, problem } from "../../../base/mod.ts";
import { sitesIn } from "../../../plan/mod.ts";
import { askHosts, isOlderAgent, unknownHostWarning } from "../../runtime/members/ask_hosts.ts";
import type { UpkeepAnswer } from "../../runtime/members/maintenance_requests.ts";
import type { ServicesContext } from "../services_context.ts";
import {
  observedHere,
  phaseOf,
  type ServiceState,
  servingPhaseOf,
} from "../state/service_state.ts";
import { type Front, missingFrontWarnings, readFronts } from "./fronts.ts";
import { checkLocalFronts, siteProblem } from "./local_site_check.ts";
import { localSiteErrors, siteErrorProblem } from "./site_errors.ts";

export const responseTimeoutMs = 5_000;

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
  const live = wanted.filter((front) =>
    !["failed", "lost", "stopped"].includes(servingPhaseOf(front.service, front.instance)) ||
    updateFailureOf(front) !== undefined
  );
  if (live.length === 0 && wanted.length > 0) {
    return { failure: noLiveFront(sites[0]), unknown: [] };
  }
  const request = { ask: "sites", service: formatServiceRef(state.ref), sites } as const;
  const hosts = new Set(live.map(({ instance }) => instance.host)).difference(confirmed);
  const answers = await askHosts(context, hosts, {
    timeoutMs: responseTimeoutMs,
    local: () => answerSiteCheck(context, request),
    remote: (peer) => peer.upkeep(request),
  });
  let failure: Problem | undefined;
  const unknown: Problem[] = [];
  for (const [host, answer] of answers) {
    const { siteFault, warnings: [error] = [] } = answer.value ?? {};
    if (siteFault) {
      const found = siteProblem(state.ref, host, siteFault);
      const stale = live.find((each) => each.instance.host === host && updateFailureOf(each));
      if (stale && !siteFault.replica) failure = withUpdateFailure(found, stale, state);
      // A replica that fails its own host's connection rules out the network.
      else if (!failure || siteFault.replica?.host === host) failure = found;
    } else if (error !== undefined) {
      failure ??= siteErrorProblem(host, error);
    } else if (answer.unknown && !isOlderAgent(answer.unknown)) {
      const what = `Cannot check whether the front on host "${host}" serves ${sites[0]}`;
      unknown.push(unknownHostWarning(what, host, answer.unknown));
    } else confirmed.add(host);
  }
  return { failure, unknown };
}

/** Reports ready sites that no front serves. This is not part of `checkSites`, because a deploy succeeds without a front. */
export async function findMissingFront(
  { membership, store }: ServicesContext,
  state: ServiceState,
): Promise<Problem | undefined> {
  if (runningSites(state).length === 0) return undefined;
  const sources = { store, presence: membership };
  return (await missingFrontWarnings(state.ref, state.graph!.spec.clout, sources)).at(0);
}

/** Returns this host's part of a check. */
export async function answerSiteCheck(
  context: ServicesContext,
  request: { readonly service: string; readonly sites: readonly string[] },
): Promise<UpkeepAnswer> {
  return {
    siteFault: await checkLocalFronts(context, request),
    warnings: await localSiteErrors(context, request),
  };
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

/** Returns why a front still runs with its previous configuration, as after a rejected file or a failed reload. */
function updateFailureOf({ instance, service }: Front): string | undefined {
  const status = observedHere(service, instance);
  const isStale = phaseOf(service, instance) === "failed" && status?.code === "AGENT_STEP_FAILED" &&
    status.attributes.pid !== undefined;
  return isStale ? status.why : undefined;
}

/** Adds the front's messages. They can describe all sites, so another namespace gets only the lines that name one of its own. */
function withUpdateFailure(failure: Problem, front: Front, { graph, ref }: ServiceState): Problem {
  const names = sitesIn(graph?.spec.clout).map(({ name }) => name);
  const lines = updateFailureOf(front)!.split("\n").filter((line) =>
    front.service.ref.namespace === ref.namespace || names.some((name) => line.includes(name))
  );
  const why = [`${failure.why}, because the update of its configuration has failed`, ...lines];
  return { ...failure, why: why.map((line) => line.trim()).join("\n    ") };
}

function noLiveFront(site: string): Problem {
  return problem("AGENT_SITE_UNREACHABLE", {
    what: `The site ${site} does not work`,
    why: "Every instance of the front has failed, or is on a host that is down",
    fix: "Repair the front. For the cause: khutulun cluster status",
  });
}
