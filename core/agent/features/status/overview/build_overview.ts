import { defaultNamespace } from "../../../../base/mod.ts";
import type { ServiceWithStatus } from "../../../engine/status/service_status.ts";
import type {
  ClusterOverview,
  OverviewHost,
  OverviewReplicas,
  OverviewService,
} from "../../../services/overview/views.ts";
import type { State } from "../../../services/state/views.ts";
import { viewSites } from "./overview_sites.ts";

/** Builds the overview's rows: failed services first, then waiting services, each ordered by most recent change. */
export function buildOverview(
  summaries: readonly ServiceWithStatus[],
  hosts: readonly OverviewHost[],
): Pick<ClusterOverview, "ready" | "wanted" | "hosts" | "services" | "sites"> {
  const hostIndexes = new Map(hosts.map(({ name, id = name }, index) => [id, index]));
  const ordered = summaries.map((each) => ({ each, severity: severityOf(each) }))
    .sort((a, b) =>
      b.severity - a.severity || b.each.view.changed.localeCompare(a.each.view.changed)
    );
  const services = ordered.map(({ each }) => rowOf(each, hostIndexes));
  const count = (state: State) =>
    services.reduce(
      (sum, each) =>
        Object.values(each[state] ?? {}).reduce((all, { length }) => all + length, sum),
      0,
    );
  const ready = count("ready");
  const wanted = ready + count("waits") + count("failed");
  const sites = summaries.flatMap(viewSites);
  return { ready, wanted, hosts, services, ...(sites.length > 0 && { sites }) };
}

function severityOf({ status: { phase }, standing: { copies } }: ServiceWithStatus): number {
  if (copies.failed || phase === "failed") return 2;
  return copies.waits || phase !== "ready" && phase !== "stopped" ? 1 : 0;
}

function rowOf(
  { view: { ref }, status: { phase }, standing: { copies } }: ServiceWithStatus,
  hostIndexes: ReadonlyMap<string, number>,
): OverviewService {
  const placed = Object.entries(copies).map(([state, nodes]): [string, OverviewReplicas] => [
    state,
    Object.fromEntries(
      Object.entries(nodes).map((
        [node, on],
      ) => [node, on.map((each) => hostIndexes.get(each) ?? -1)]),
    ),
  ]);
  return {
    name: ref.service,
    ...(ref.namespace !== defaultNamespace && { namespace: ref.namespace }),
    ...(phase !== "ready" && { phase }),
    ...Object.fromEntries(placed),
  };
}
