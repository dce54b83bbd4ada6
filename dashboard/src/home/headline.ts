import { livenessText } from "../../../core/base/mod.ts";
import type { ClusterOverview } from "../api/types.ts";
import { formatCount, formatNumber } from "../format/numbers.ts";

/** Returns the home page's heading. Counts root causes, not the individual failures that they produce. */
export function headline({ causes }: Pick<ClusterOverview, "causes">): string {
  if (causes.length === 0) return "Everything is healthy";
  return `${formatCount(causes.length, "problem needs", "problems need")} attention`;
}

/** Returns the line below the heading: the number of hosts and of ready workloads, which include jobs that are not running. */
export function summary({ ready, wanted, hosts }: ClusterOverview): string {
  const part = ready < wanted ? `${formatNumber(ready)} of ` : "";
  return `${part}${formatCount(wanted, "workload")} ready on ${hostsText(hosts)}.`;
}

function hostsText(hosts: ClusterOverview["hosts"]): string {
  const offline = hosts.filter(({ liveness }) => liveness === "dead" || liveness === "left");
  const online = formatCount(hosts.length - offline.length, "host");
  if (offline.length === 0) return online;
  const [{ name, liveness, restarting }] = offline;
  return offline.length === 1
    ? `${online}; ${name} is ${livenessText(liveness!, restarting)}`
    : `${online}; ${formatNumber(offline.length)} are offline`;
}
