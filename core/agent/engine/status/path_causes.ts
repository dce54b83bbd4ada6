/** Finds the causes between a client and a service's ready replicas: a missing front, and the faults that hosts have recorded. */
import { formatServiceRef, message, suggest } from "../../../base/mod.ts";
import { skipDamaged } from "../../../store/mod.ts";
import { isAway } from "../../runtime/members/liveness.ts";
import { withoutExplained } from "../../services/path/path_faults.ts";
import type { ServicesContext } from "../../services/services_context.ts";
import { noFrontProblem } from "../../services/sites/fronts.ts";
import { readSiteHolders } from "../../services/sites/site_claims.ts";
import type { ServiceSummary } from "../../services/state/summary_cache.ts";
import {
  causeOf,
  type FoundCause,
  type ServiceCause,
} from "../../services/status/service_cause.ts";

/** Returns the failures of sites and packet paths that live hosts have recorded. See `readServiceStatuses` for `checkedSites`. */
export async function recordedCauses(
  { membership, store }: Pick<ServicesContext, "membership" | "store">,
  services: readonly ServiceSummary[],
  checkedSites?: readonly ServiceCause[],
): Promise<FoundCause[]> {
  const recorded = await store.maintenance.failures().listed().catch(skipDamaged);
  const refs = new Map(services.map(({ view: { ref } }) => [formatServiceRef(ref), ref]));
  const withSites = new Set(
    services.filter(({ needsFront }) => needsFront).map(({ view }) => formatServiceRef(view.ref)),
  );
  const failures = withoutExplained(
    Object.entries(recorded?.spec.failures ?? {})
      .filter(([, { host }]) => host !== undefined && !isAway(membership.liveness(host))),
  );
  const hasPathFault = failures.some(([, { kind }]) => kind === "path");
  const holders = hasPathFault ? await readSiteHolders(store).catch(skipDamaged) : [];
  const fronts = new Set(holders?.filter(({ isFront }) => isFront).map(formatServiceRef));
  const found = failures.flatMap(([key, failure]) => {
    const { kind, host, of, title, since, urls } = failure;
    if (kind !== "path" && (kind !== "site" || checkedSites)) return [];
    const described = causeOf(kind, key, { ...failure, what: title });
    const cause = { ...described, host, since, ...(urls && { urls }) };
    const named = new Set((failure.services ?? (of ? [of.ref] : [])).map(formatServiceRef));
    // The clients of every site pass through the fronts.
    const cutsOffFront = kind === "path" && !named.isDisjointFrom(fronts);
    return [...cutsOffFront ? named.union(withSites) : named].flatMap((name) =>
      refs.has(name) ? [{ ref: refs.get(name)!, cause }] : []
    );
  });
  const checked = checkedSites?.flatMap((cause) =>
    services.map(({ view: { ref } }) => ({ ref, cause }))
  );
  return [...found, ...checked ?? []];
}

/** Reports the services with sites if no front is ready. A damaged document may hide a front, so it causes no report. */
export async function frontCauses(
  { store, summaries }: Pick<ServicesContext, "store" | "summaries">,
  services: readonly ServiceSummary[],
): Promise<FoundCause[]> {
  const clients = services.filter(({ front, needsFront }) => needsFront && front !== "ready");
  if (clients.length === 0) return [];
  const fronts = await readSiteHolders(store).then((holders) =>
    summaries.of(
      holders.filter(({ isFront }) => isFront)
        .map(({ namespace, service }) => ({ namespace, service })),
    )
  ).catch(skipDamaged);
  if (fronts === undefined || fronts.some(({ front }) => front === "ready")) return [];
  const isUnready = fronts.some(({ front }) => front === "unready");
  const stopped = fronts.filter(({ front }) => front === "stopped").map(({ view }) => view.ref);
  return clients.map(({ view: { ref } }) => {
    const reason = isUnready ? unreadyFront : noFrontProblem(ref, stopped);
    const cause = causeOf("front", String(reason.fix), { ...reason, what: "Sites are not served" });
    return { ref, cause };
  });
}

const unreadyFront = {
  why: "No instance of the front is ready",
  fix: message("Repair the front. For the cause: ", suggest("cluster status")),
};
