import type { MetricFamily } from "../../runtime/context/metric_family.ts";
import type { InstanceUsage } from "../../runtime/members/usage.ts";

const families = [
  ["cpuSeconds", {
    name: "khutulun_program_cpu_seconds",
    kind: "counter",
    unit: "seconds",
    help: "CPU time of an instance on this host",
  }],
  ["memoryBytes", {
    name: "khutulun_program_memory_bytes",
    kind: "gauge",
    unit: "bytes",
    help: "Memory of an instance on this host, with its page cache",
  }],
  ["restarts", {
    name: "khutulun_program_restarts",
    kind: "counter",
    help: "Automatic restarts of an instance on this host",
  }],
  ["sizeBytes", {
    name: "khutulun_directory_size_bytes",
    kind: "gauge",
    unit: "bytes",
    help: "Disk space of a directory on this host",
  }],
] as const;

/** The label is `replica`, because Prometheus uses `instance` for the scraped agent. */
export function usageMetrics(all: readonly InstanceUsage[]): MetricFamily[] {
  return families.map(([key, family]) => ({
    ...family,
    samples: all.flatMap(({ ref: { namespace, service }, instance: replica, [key]: value }) =>
      value === undefined ? [] : [{
        ...(family.kind === "counter" && { suffix: "_total" }),
        labels: { namespace, service, replica },
        value,
      }]
    ),
  }));
}
