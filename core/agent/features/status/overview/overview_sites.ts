/** Formats the status of services as the overview's list of sites. */
import { lowerFirst } from "../../../../base/mod.ts";
import type { ServiceWithStatus } from "../../../engine/status/service_status.ts";
import type { OverviewSites } from "../../../services/overview/views.ts";
import type { ServiceCause } from "../../../services/status/service_cause.ts";

type Verdict = Pick<OverviewSites, "state" | "cause">;

/** The causes that keep clients from a ready replica, the most severe first. */
const pathKinds: readonly ServiceCause["kind"][] = ["front", "site", "path", "certificate"];

/** Returns a service's sites, grouped by their verdict. */
export function viewSites(service: ServiceWithStatus): OverviewSites[] {
  const { idleSites = [], status: { causes }, view: { ref, urls = [] } } = service;
  const idle = new Set(idleSites);
  const blocking = pathKinds.flatMap((kind) =>
    causes.filter((each) =>
      each.kind === kind && !each.isWarning && (kind !== "certificate" || each.urls)
    )
  );
  const groups = Map.groupBy(
    urls,
    (url) => idle.has(url) ? "idle" : blocking.find((each) => each.urls?.includes(url) ?? true),
  );
  return [...groups].map(([found, urls]) => ({
    ...{ ref, urls },
    ...found === "idle" ? withoutReplica(service) : withReplica(found),
  }));
}

function withReplica(found: ServiceCause | undefined): Verdict {
  if (found === undefined) return { state: "ready" };
  // The title of a missing front only repeats that the sites are not served.
  const text = found.kind === "front" ? found.why ?? found.title : found.title;
  // The fronts and replicas on other hosts may still serve the site.
  const isPartial = found.kind === "path" || found.kind === "certificate" && found.host;
  return { state: isPartial ? "degraded" : "failed", cause: lowerFirst(text) };
}

function withoutReplica({ status: { phase } }: ServiceWithStatus): Verdict {
  if (phase === "stopped") return { state: "stopped", cause: "the service is stopped" };
  if (phase === "working") return { state: "waits", cause: "no replica is ready yet" };
  return { state: "failed", cause: "no replica is ready" };
}
