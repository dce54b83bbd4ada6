/** Finds the causes that leave a service's replicas ready: the faults that hosts have recorded. */
import { formatServiceRef } from "../../../base/mod.ts";
import { skipDamaged } from "../../../store/mod.ts";
import { isAway } from "../../runtime/members/liveness.ts";
import { isolationFailures } from "../../services/overview/isolated_hosts.ts";
import { withoutExplained } from "../../services/path/path_faults.ts";
import type { ServiceSummary } from "../../services/state/summary_cache.ts";
import {
  causeOf,
  type FoundCause,
  type ServiceCause,
} from "../../services/status/service_cause.ts";
import type { EngineContext } from "../engine_context.ts";

/** Returns the failures of sites, packet paths, disks and certificates that live hosts have recorded. See `readServiceStatuses` for `checkedSites`. */
export async function recordedCauses(
  { hooks, membership, store }: Pick<EngineContext, "hooks" | "membership" | "store">,
  services: readonly ServiceSummary[],
  checkedSites?: readonly ServiceCause[],
): Promise<FoundCause[]> {
  const recorded = await store.maintenance.failures().listed().catch(skipDamaged);
  const refs = new Map(services.map(({ view: { ref } }) => [formatServiceRef(ref), ref]));
  const withSites = new Set(
    services.filter(({ needsFront }) => needsFront).map(({ view }) => formatServiceRef(view.ref)),
  );
  const isolated = await isolationFailures({ membership, store }, services);
  const failures = withoutExplained(
    Object.entries({ ...isolated, ...hooks.first("localFailures"), ...recorded?.spec.failures })
      .filter(([, { host }]) => host === undefined || !isAway(membership.liveness(host))),
  );
  const hasPathFault = failures.some(([, { kind }]) => kind === "path");
  const frontServices = hasPathFault ? await hooks.first("frontServices") : [];
  const fronts = new Set(frontServices?.map(formatServiceRef));
  const found = failures.flatMap(([key, failure]) => {
    const { kind, host, of, title, since, urls } = failure;
    const isCause = kind === "site"
      ? host !== undefined && !checkedSites
      : (kind === "path" || kind === "disk" || kind === "certificate") && failure.services;
    if (!isCause) return [];
    const described = causeOf(kind as ServiceCause["kind"], key, { ...failure, what: title });
    const cause = { ...described, ...(host && { host }), since, ...(urls && { urls }) };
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
