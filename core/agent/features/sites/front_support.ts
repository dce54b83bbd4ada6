/** Checks that the fronts and the agents can serve the sites of a deploy. */
import {
  formatServiceRef,
  formatSite,
  hasCapability,
  isOptionalFeature,
  isSameService,
  isWildcard,
  message,
  missingFeatures,
  olderAgentProblem,
  type Problem,
  problem,
  type ServiceRef,
  suggest,
} from "../../../base/mod.ts";
import type { Clout } from "../../../clout/mod.ts";
import {
  certificatesIn,
  hasFronts,
  type Instance,
  servesSites,
  type ServiceSite,
  siteFeaturesOf,
  sitesIn,
} from "../../../plan/mod.ts";
import { skipDamaged } from "../../../store/mod.ts";
import { expectedHosts } from "../../services/packages/host_versions.ts";
import { listSites } from "./cluster_sites.ts";
import { readFronts } from "./fronts.ts";
import type { SitesContext } from "./sites_context.ts";

/** Every front has an entry for each replica of each site, so this limit bounds one service's share of a front. */
const serviceRoutesMax = 20_000;

const upgradeFront = message(
  "Update the front: ",
  suggest("service update front library/front", "defaultNamespace"),
  '. Any other front must implement the feature, and list it in "site_features"',
);

/** Reports the settings and wildcard names that a front or an agent would ignore. */
export async function unsupportedSites(
  context: SitesContext,
  ref: ServiceRef,
  clout: Clout,
): Promise<Problem[]> {
  const sites = sitesIn(clout).filter((each) => missingFeatures(each, []).length > 0);
  if (sites.length === 0) return [];
  const older = (await expectedHosts(context)).find((it) => !hasCapability(it, "site-settings"));
  if (older) {
    return [
      olderAgentProblem(older, "site-settings", {
        what: `Cannot serve the site "${formatSite(sites[0])}"`,
      }),
    ];
  }
  const { all } = await readFronts({ store: context.store, presence: context.membership });
  const others = all.filter(({ instance, service }) =>
    instance.want !== "absent" && !isSameService(service.ref, ref)
  );
  const graphs = new Set([clout, ...others.map(({ service }) => service.graph!.spec.clout)]);
  return [...graphs].flatMap((front) => [
    ...featureLists(front).flatMap((features) => featureProblems(clout, sites, features)),
    ...wildcardWarnings(sites, front),
  ]);
}

function featureLists({ vertexes }: Clout): (readonly string[])[] {
  return [...vertexes.values()].filter(servesSites).map(siteFeaturesOf);
}

/** Reports each missing feature once. */
function featureProblems(
  clout: Clout,
  sites: readonly ServiceSite[],
  features: readonly string[],
): Problem[] {
  const users = new Map(
    sites.flatMap((site) => missingFeatures(site, features).map((each) => [each, site] as const)),
  );
  return [...users].map(([feature, site]) => {
    const [subject] = site.ports;
    const position = clout.vertexes.get(subject)!.source;
    return problem("PLAN_SITE", {
      ...isOptionalFeature(feature)
        ? {
          severity: "warning",
          what: `The site "${formatSite(site)}" is served without "${feature}"`,
        }
        : { what: `Cannot serve the site "${formatSite(site)}"` },
      where: { subject, ...(position && { position }) },
      why: `A front of this cluster does not support "${feature}"`,
      fix: upgradeFront,
    });
  });
}

function wildcardWarnings(sites: readonly ServiceSite[], front: Clout): Problem[] {
  const own = new Set(
    sites.filter(({ settings }) => settings?.certificate).map(({ name }) => name),
  );
  const site = sites.find(({ name }) => isWildcard(name) && !own.has(name));
  const usesHttp = certificatesIn(front).some(({ wish }) =>
    wish.forSites && wish.acme && !wish.acme.dnsCommand
  );
  if (!site || !usesHttp) return [];
  return [problem("PLAN_SITE", {
    severity: "warning",
    what: `The cluster's certificate authority issues the certificate of "${site.name}"`,
    why: "An ACME server needs the DNS challenge for a wildcard name, which the front does not use",
    fix: 'To use a certificate that browsers trust, give the site the setting "certificate"',
  })];
}

/** Warns if a planned front gets no replicas for existing sites. */
export async function withheldSiteWarnings(
  context: SitesContext,
  clout: Clout,
): Promise<Problem[]> {
  if (!hasFronts(clout)) return [];
  const sites = await listSites(context).catch(skipDamaged) ?? [];
  return featureLists(clout).flatMap((features) => {
    const missing = new Set(
      sites.flatMap((site) => missingFeatures(site, features)).filter((it) =>
        !isOptionalFeature(it)
      ),
    );
    return missing.size === 0 ? [] : problem("PLAN_SITE", {
      severity: "warning",
      what: "This front will not serve all sites of the cluster",
      why: `Some sites need features that it lacks: ${[...missing].join(", ")}`,
      fix: upgradeFront,
    });
  });
}

/** Returns the sum of the replicas of all sites. */
export function routeCount(clout: Clout | undefined, instances: readonly Instance[]): number {
  const sites = sitesIn(clout);
  if (sites.length === 0) return 0;
  const byVertex = Map.groupBy(
    instances.filter(({ surge, want }) => want !== "absent" && !surge),
    (it) => it.vertex,
  );
  return sites.flatMap(({ ports }) => ports).reduce(
    (sum, it) => sum + (byVertex.get(it)?.length ?? 0),
    0,
  );
}

/** Refuses a service that grows beyond `serviceRoutesMax`. */
export function routeProblems(ref: ServiceRef, before: number, after: number): Problem[] {
  if (after <= Math.max(before, serviceRoutesMax)) return [];
  return [problem("PLAN_SITE", {
    what: `Service "${
      formatServiceRef(ref)
    }" would have ${after} routes, one for each replica of each site`,
    why: `A service may have at most ${serviceRoutesMax} routes`,
    fix: "Use a wildcard name, fewer sites or fewer replicas",
  })];
}
