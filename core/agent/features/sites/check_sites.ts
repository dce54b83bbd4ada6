/** Asks the hosts of the live fronts whether a service's sites work, for a deploy and for `why`. */
import {
  formatServiceRef,
  message,
  messageOf,
  type Problem,
  problem,
  suggest,
  withParts,
} from "../../../base/mod.ts";
import { sitesIn } from "../../../plan/mod.ts";
import { askHosts, isOlderAgent, unknownHostWarning } from "../../runtime/members/ask_hosts.ts";
import type { UpkeepAnswer } from "../../runtime/members/maintenance_requests.ts";
import { type ServiceState, servingPhaseOf } from "../../services/state/service_state.ts";
import { readFronts } from "./fronts.ts";
import { checkLocalFronts, siteProblem } from "./local_site_check.ts";
import { localSiteErrors, siteErrorProblem } from "./site_errors.ts";
import type { Front } from "../../services/items/draining_fronts.ts";
import { runningSites, updateFailureOf } from "../../services/status/front_status.ts";
import type { SitesContext } from "./sites_context.ts";

export const responseTimeoutMs = 5_000;

export interface SiteCheck {
  /** Set if a site is known not to work. */
  readonly failure?: Problem;
  /** A warning for each front host that did not answer. */
  readonly unknown: readonly Problem[];
}

/**
 * @param confirmed For a deploy's wait: the hosts that need not be asked again. The function adds the hosts whose fronts serve all
 * sites. Only such a wait asks the fronts that are still starting.
 */
export async function checkSites(
  context: SitesContext,
  state: ServiceState,
  confirmed?: Set<string>,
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
  const asked = live.filter((front) =>
    confirmed ? !confirmed.has(front.instance.host) : hasStarted(front)
  );
  const hosts = new Set(asked.map(({ instance }) => instance.host));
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
      const found = siteProblem(context, state.ref, host, siteFault);
      const stale = live.find((each) => each.instance.host === host && updateFailureOf(each));
      if (stale && !siteFault.replica) failure = withUpdateFailure(found, stale, state);
      // A replica that fails its own host's connection rules out the network.
      else if (!failure || siteFault.replica?.host === host) failure = found;
    } else if (error !== undefined) {
      failure ??= siteErrorProblem(host, error);
    } else if (answer.unknown && !isOlderAgent(answer.unknown)) {
      const what = `Cannot check whether the front on host "${host}" serves ${sites[0]}`;
      unknown.push(unknownHostWarning(what, host, answer.unknown));
    } else confirmed?.add(host);
  }
  return { failure: failure && withRollback(failure, state), unknown };
}

/** No agent rolls back for a failure that only a front observes, because the front or the network may be its cause. */
function withRollback(failure: Problem, { asked, ref }: ServiceState): Problem {
  if (!asked || asked.generation === 1 || asked.spec.rolledBack) return failure;
  const fix = message(
    messageOf(failure, "fix") ?? "",
    "\nIf the site worked before the last update: ",
    suggest(`service rollback ${formatServiceRef(ref)}`),
  );
  return withParts({ ...failure, fix });
}

function hasStarted(front: Front): boolean {
  return ["ready", "degraded"].includes(servingPhaseOf(front.service, front.instance)) ||
    updateFailureOf(front) !== undefined;
}

/** Returns this host's part of a check. */
export async function answerSiteCheck(
  context: SitesContext,
  request: { readonly service: string; readonly sites: readonly string[] },
): Promise<UpkeepAnswer> {
  return {
    siteFault: await checkLocalFronts(context, request),
    warnings: await localSiteErrors(context, request),
  };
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
    fix: message("Repair the front. For the cause: ", suggest("cluster status")),
  });
}
