/**
 * Claims on sites. A front serves a site only if the service has both the claim and the site in its graph.
 *
 * 1. Before a deploy writes its graph, `takeSites` claims the new sites.
 * 2. After the deploy has succeeded or failed, `settleSites` makes the claims match the newest graph.
 *
 * An agent can be killed between the steps, so a claim counts only while its holder's graph has the site, or while the deploy that took
 * the claim can still write its graph. Any other claim is stale, and the next deploy that needs the site takes the claim over.
 */
import {
  describeOtherService,
  fail,
  formatServiceRef,
  formatSite,
  isSameService,
  isWildcard,
  type Problem,
  problem,
  ProblemError,
  sameJson,
  type ServiceRef,
  wildcardOf,
} from "../../../base/mod.ts";
import type { Clout } from "../../../clout/mod.ts";
import { hasFronts, sitesIn } from "../../../plan/mod.ts";
import {
  changeDocument,
  type SiteHolderSpec,
  skipDamaged,
  type Store,
} from "../../../store/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import { isBeingDeleted } from "../../services/state/being_deleted.ts";
import { readServiceState, type ServiceState } from "../../services/state/service_state.ts";

export const clusterSitesMax = 10_000;

/** The claims that a graph needs. */
interface Needs {
  readonly sites: readonly string[];
  readonly isFront: boolean;
}

/** A site that another service holds, or whose name a service of another namespace holds. */
interface Conflict {
  readonly site: string;
  readonly holder: ServiceRef;
  /** False if one of the names is the wildcard of the other. */
  readonly isSameName: boolean;
}

export async function readSiteHolders(store: Store): Promise<readonly SiteHolderSpec[]> {
  return (await store.maintenance.sites().newest())?.spec.services ?? [];
}

export async function readFrontServices(store: Store): Promise<ServiceRef[]> {
  return (await readSiteHolders(store)).filter(({ isFront }) => isFront).map((
    { namespace, service },
  ) => ({ namespace, service }));
}

/** Whether a graph has sites or a front, and the service's claims differ from the claims that the graph needs. */
export async function hasUnsettledSites(
  store: Store,
  ref: ServiceRef,
  clout: Clout,
): Promise<boolean> {
  const needs = needsOf(clout);
  if (!needs.isFront && needs.sites.length === 0) return false;
  const holders = await readSiteHolders(store).catch(skipDamaged);
  const own = holders?.find((each) => isSameService(each, ref));
  return !hasSameClaims(own, entryOf(ref, own, needs));
}

/** Whether a planned graph needs other claims than the current graph. If not, as in a failover, the claims are not even read. */
export async function hasOtherSiteClaims(
  store: Store,
  state: ServiceState,
  clout: Clout,
): Promise<boolean> {
  return !sameJson(needsOf(await liveGraphOf(store, state)), needsOf(clout));
}

/**
 * Reports the sites of a planned graph that other services hold. A site that the current graph already has causes only a warning, so
 * that the service can still be changed.
 */
export async function siteConflicts(
  store: Store,
  state: ServiceState,
  clout: Clout,
): Promise<Problem[]> {
  const { sites } = needsOf(clout);
  if (sites.length === 0) return [];
  const current = new Set(needsOf(await liveGraphOf(store, state)).sites);
  const { conflicts } = await resolve(store, await readSiteHolders(store), state.ref, sites);
  return conflicts.map((each): Problem => ({
    ...conflictProblem(state.ref, clout, each),
    ...(current.has(each.site) && { severity: "warning" }),
  }));
}

/** Claims the sites that `clout` adds to a service, or fails and claims none. */
export async function takeSites(store: Store, state: ServiceState, clout: Clout): Promise<void> {
  const { ref } = state;
  const [before, after] = [needsOf(await liveGraphOf(store, state)), needsOf(clout)];
  const added = after.sites.filter((site) => !before.sites.includes(site));
  if (added.length === 0 && (before.isFront || !after.isFront)) return;
  await changeDocument(store.maintenance.sites(), async (spec) => {
    const { own, others, conflicts } = await resolve(store, spec?.services ?? [], ref, added);
    if (conflicts.length > 0) throw new ProblemError(conflictProblem(ref, clout, conflicts[0]));
    const sites = [...own?.sites ?? [], ...added];
    const entry = entryOf(ref, own, { sites, isFront: before.isFront || after.isFront });
    const services = [...others, { ...entry, base: state.graph?.generation ?? 0 }];
    if (services.flatMap((each) => each.sites ?? []).length <= clusterSitesMax) return { services };
    fail("PLAN_SITE", {
      what: `Cannot add sites to service "${formatServiceRef(ref)}"`,
      why: `A cluster may have at most ${clusterSitesMax} sites`,
      fix: "Remove sites that are no longer used",
    });
  });
}

/**
 * Makes a service's claims match its newest graph: releases the sites that the graph lacks, and takes the missing sites that are free.
 * The claims of a deploy in progress stay, unless the caller is that deploy and `hasFailed`. Returns whether the claims have changed.
 */
export async function settleSites(
  store: Store,
  ref: ServiceRef,
  { hasFailed = false } = {},
): Promise<boolean> {
  let hasChanged = false;
  await changeDocument(store.maintenance.sites(), async (spec) => {
    const state = await readServiceState(store, ref, undefined, "newest");
    const clout = await liveGraphOf(store, state);
    const { sites, isFront } = needsOf(clout);
    const { own, others, conflicts } = await resolve(store, spec?.services ?? [], ref, sites);
    const free = sites.filter((site) => !conflicts.some((each) => each.site === site));
    const settled = !hasFailed && own !== undefined && isPending(own, state)
      ? { ...own, ...entryOf(ref, own, { sites: [...own.sites ?? [], ...free], isFront }) }
      : clout && entryOf(ref, own, { sites: free, isFront });
    const entry = settled?.sites || settled?.isFront ? settled : undefined;
    hasChanged = !hasSameClaims(own, entry);
    return hasChanged ? { services: entry ? [...others, entry] : others } : undefined;
  });
  return hasChanged;
}

/** Like `settleSites`, but only logs a problem, because a stale claim blocks no site and each reconcile pass takes missing claims. */
export async function trySettleSites(
  { logger, store }: Pick<AgentContext, "logger" | "store">,
  ref: ServiceRef,
  options?: { readonly hasFailed: boolean },
): Promise<boolean> {
  try {
    return await settleSites(store, ref, options);
  } catch (error) {
    if (!(error instanceof ProblemError)) throw error;
    logger.log("warning", error.problem.what, { ...ref, why: error.problem.why });
    return false;
  }
}

/** Returns a service's graph, or `undefined` if the service is missing or is being deleted. */
export async function liveGraphOf(store: Store, state: ServiceState): Promise<Clout | undefined> {
  return await isBeingDeleted(store, state) ? undefined : state.graph?.spec.clout;
}

function nameOf(site: string): string {
  const slash = site.indexOf("/");
  return slash < 0 ? site : site.slice(0, slash);
}

function needsOf(clout: Clout | undefined): Needs {
  return { sites: sitesIn(clout).map(formatSite), isFront: hasFronts(clout) };
}

function entryOf(
  { namespace, service }: ServiceRef,
  before: SiteHolderSpec | undefined,
  { sites, isFront }: Needs,
): SiteHolderSpec {
  return {
    ...{ namespace, service },
    ...((sites.length > 0 || before?.sites) && { sites: [...new Set(sites)].sort() }),
    ...(isFront && { isFront }),
  };
}

/** Ignores `base`, which has no effect on settled claims, because each write repeats the claims of all services. */
function hasSameClaims(a: SiteHolderSpec | undefined, b: SiteHolderSpec | undefined): boolean {
  return a?.isFront === b?.isFront && sameJson(a?.sites, b?.sites);
}

/** Whether the deploy that wrote an entry can still write its graph. A deploy writes its request before its claims. */
function isPending({ base }: SiteHolderSpec, { asked, graph }: ServiceState): boolean {
  return asked !== undefined && base === (graph?.generation ?? 0);
}

/** Finds the conflicts of a service's sites. `others` are the entries of the other services, without the stale claims that are in the way. */
async function resolve(
  store: Store,
  holders: readonly SiteHolderSpec[],
  ref: ServiceRef,
  sites: readonly string[],
): Promise<{ own?: SiteHolderSpec; others: SiteHolderSpec[]; conflicts: Conflict[] }> {
  const byName = Map.groupBy(sites, nameOf);
  const byWildcard = Map.groupBy(sites, (site) => wildcardOf(nameOf(site)));
  const overlapping = (name: string): string[] =>
    [byName.get(name), byName.get(wildcardOf(name)), byWildcard.get(name)].flatMap((it) =>
      it ?? []
    );
  // This test runs for each site of the cluster, so it allocates as little as it can.
  const hasWildcard = sites.some(isWildcard);
  const mayOverlap = (held: string): boolean => {
    const name = nameOf(held);
    return byName.has(name) || byWildcard.has(name) || hasWildcard && byName.has(wildcardOf(name));
  };
  const conflicts = new Map<string, Conflict>();
  const others: SiteHolderSpec[] = [];
  for (const holder of holders.filter((each) => !isSameService(each, ref))) {
    const blockedBy = (held: string): string[] =>
      overlapping(nameOf(held)).filter((site) =>
        site === held || holder.namespace !== ref.namespace
      );
    if (!holder.sites?.some((held) => mayOverlap(held) && blockedBy(held).length > 0)) {
      others.push(holder);
      continue;
    }
    const valid = await validClaimsOf(store, holder);
    others.push({ ...holder, sites: valid });
    for (const held of valid) {
      for (const site of blockedBy(held)) {
        conflicts.set(site, { site, holder, isSameName: nameOf(site) === nameOf(held) });
      }
    }
  }
  const own = holders.find((each) => isSameService(each, ref));
  return { own, others, conflicts: [...conflicts.values()] };
}

/** Returns a holder's claims that are not stale. A damaged service keeps all its claims. */
async function validClaimsOf(store: Store, holder: SiteHolderSpec): Promise<readonly string[]> {
  const { namespace, service, sites = [] } = holder;
  const state = await readServiceState(store, { namespace, service }, undefined, "newest")
    .catch(skipDamaged);
  if (state === undefined || isPending(holder, state)) return sites;
  const needed = new Set(needsOf(await liveGraphOf(store, state)).sites);
  return sites.filter((site) => needed.has(site));
}

function conflictProblem(
  ref: ServiceRef,
  clout: Clout,
  { site, holder, isSameName }: Conflict,
): Problem {
  const [subject] = sitesIn(clout).find((each) => formatSite(each) === site)!.ports;
  const position = clout.vertexes.get(subject)!.source;
  const other = describeOtherService(holder, ref);
  return problem("AGENT_SITE_HELD", {
    what: `Service "${formatServiceRef(ref)}" cannot have the site "${site}"`,
    where: { subject, ...(position && { position }) },
    ...(holder.namespace === ref.namespace
      ? {
        why: `The site belongs to ${other}`,
        fix: `Choose another name or path, or first remove the site from ${other}`,
      }
      : {
        why: `The name "${nameOf(site)}" ${
          isSameName ? "belongs to" : "overlaps a name of"
        } ${other}`,
        fix: "Choose another name. Only services of one namespace can share a name",
      }),
  });
}
