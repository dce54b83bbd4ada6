/**
 * The failures of hosts that answer gossip, but cannot write to shared storage. Such a host cannot record the failure, and its
 * recorded statuses are outdated.
 */
import type { FailureSpec, Store } from "../../../store/mod.ts";
import type { Membership } from "../../runtime/members/membership.ts";
import type { ServiceSummary } from "../state/summary_cache.ts";
import { causeId } from "../status/service_cause.ts";

type Members = Pick<Membership, "liveness" | "stateFacts">;

/** Returns the time since which each host's heartbeats fail. A host that gossip does not reach may have recovered, so it is omitted. */
export function isolatedHosts(membership: Members): Map<string, string> {
  const found = new Map<string, string>();
  for (const [host, { unwrittenSince, isOutdated }] of membership.stateFacts) {
    if (unwrittenSince === undefined || isOutdated) continue;
    if (membership.liveness(host) === "alive") found.set(host, unwrittenSince);
  }
  return found;
}

/** Returns a failure for each isolated host, which degrades the given services that have instances there. */
export async function isolationFailures(
  { membership, store }: { readonly membership: Members; readonly store: Store },
  services: readonly ServiceSummary[],
): Promise<Record<string, FailureSpec>> {
  const failures: Record<string, FailureSpec> = {};
  for (const [host, since] of isolatedHosts(membership)) {
    const { name = host } = await store.host(host).read() ?? {};
    failures[keyOf(host)] = {
      ...{ kind: "disk", host, since },
      services: services.filter(({ hosts }) => hosts.some((each) => each.host === host))
        .map(({ view }) => view.ref),
      title: `${name} cannot write to shared storage`,
      why: "The host gets no changes, stops its exclusive instances, and reports no status",
      fix: `Repair the mount of shared storage on ${name}. To move its instances, power it off`,
    };
  }
  return failures;
}

/** Returns the ids of the causes that `isolationFailures` produces. */
export function isolationCauseIds(membership: Members): Set<string> {
  return new Set(isolatedHosts(membership).keys().map((host) => causeId("disk", keyOf(host))));
}

function keyOf(host: string): string {
  return `isolated ${host}`;
}
