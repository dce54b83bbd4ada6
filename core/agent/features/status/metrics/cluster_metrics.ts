import { compareStrings, defaultNamespace, servicePhases } from "../../../../base/mod.ts";
import {
  gauge,
  gaugeBy,
  type MetricFamily,
  servicesMax,
} from "../../../runtime/context/metric_family.ts";
import type { ClusterOverview, OverviewService } from "../../../services/overview/views.ts";
import type { State } from "../../../services/state/views.ts";

export type MetricsOverview = Pick<ClusterOverview, "hosts" | "services" | "causes">;

const states: readonly State[] = ["ready", "waits", "failed", "stopped", "moved"];
const liveness = ["alive", "suspect", "dead", "left"];

/**
 * Returns the instance counts of the host with this id, and the cluster-wide metrics, which are the same on every
 * agent.
 */
export function clusterMetrics(overview: MetricsOverview, host: string): MetricFamily[] {
  const { causes, hosts, services } = overview;
  const here = hosts.findIndex(({ id, name }) => (id ?? name) === host);
  const count = (state: State, includesHost: (host: number) => boolean) =>
    services.reduce((sum, each) => sum + hostIndexes(each, state).filter(includesHost).length, 0);
  const byState = (includesHost: (host: number) => boolean) =>
    Object.fromEntries(states.map((state) => [state, count(state, includesHost)]));
  const failedJobs = causes.filter(({ kind }) => kind === "job");
  return [
    gaugeBy(
      {
        name: "khutulun_instances",
        help: "Number of processes and containers placed on this host",
      },
      "state",
      byState((each) => each === here),
    ),
    gaugeBy(
      {
        name: "khutulun_cluster_instances",
        help: "Number of processes and containers in the cluster",
      },
      "state",
      byState(() => true),
    ),
    gaugeBy(
      { name: "khutulun_cluster_hosts", help: "Number of hosts in the cluster" },
      "liveness",
      countBy(hosts.map((each) => each.liveness ?? "alive"), liveness),
    ),
    gaugeBy(
      { name: "khutulun_cluster_services", help: "Number of services in the cluster" },
      "phase",
      countBy(services.map(({ phase = "ready" }) => phase), servicePhases),
    ),
    gauge({
      name: "khutulun_cluster_failed_jobs",
      help: "Number of jobs in the cluster whose last run failed",
    }, failedJobs.reduce((sum, each) => sum + each.count, 0)),
    gauge({
      name: "khutulun_cluster_problems",
      help: "Number of problems in the cluster that need an operator",
    }, causes.length),
  ];
}

/**
 * Returns the optional per-service metrics. Services are sorted by name, so that the limit always keeps the same
 * series.
 */
export function serviceMetrics({ services }: Pick<MetricsOverview, "services">): MetricFamily[] {
  const exported = services.map((each) => ({
    labels: { namespace: each.namespace ?? defaultNamespace, service: each.name },
    ready: hostIndexes(each, "ready").length,
    others: [...hostIndexes(each, "waits"), ...hostIndexes(each, "failed")].length,
  })).sort((a, b) =>
    compareStrings(a.labels.namespace, b.labels.namespace) ||
    compareStrings(a.labels.service, b.labels.service)
  ).slice(0, servicesMax);
  return [
    {
      name: "khutulun_service_instances_ready",
      kind: "gauge",
      help: "Number of ready processes and containers of a service",
      samples: exported.map(({ labels, ready }) => ({ labels, value: ready })),
    },
    {
      name: "khutulun_service_instances_wanted",
      kind: "gauge",
      help: "Desired number of processes and containers of a service",
      samples: exported.map(({ labels, others, ready }) => ({ labels, value: ready + others })),
    },
    gauge({
      name: "khutulun_services_left_out",
      help:
        `Number of services omitted from per-service metrics because of the limit of ${servicesMax}`,
    }, services.length - exported.length),
  ];
}

/** Returns one host index (into the overview's hosts) for each of the service's instances in this state. */
function hostIndexes(service: OverviewService, state: State): readonly number[] {
  return Object.values(service[state] ?? {}).flat();
}

function countBy(values: readonly string[], known: readonly string[]): Record<string, number> {
  const counts = Object.fromEntries(known.map((each) => [each, 0]));
  for (const word of values) counts[word] = (counts[word] ?? 0) + 1;
  return counts;
}
