import type { ServiceRef } from "../../../../base/mod.ts";
import { gauge, type MetricFamily } from "../../../runtime/context/metric_family.ts";

/** The age of the last backup of one directory by one policy. */
export interface BackupAge {
  readonly ref: ServiceRef;
  readonly directory: string;
  readonly policy: string;
  readonly isScheduled: boolean;
  readonly ageMs: number;
}

const directoriesMax = 1_000;

/** Returns the backup age metrics of this host. `hasDetails` adds a sample for each directory and policy. */
export function backupMetrics(ages: readonly BackupAge[], hasDetails: boolean): MetricFamily[] {
  const oldestFirst = ages.toSorted((a, b) => b.ageMs - a.ageMs);
  const max = gauge({
    name: "khutulun_backup_age_max_seconds",
    unit: "seconds",
    help: "Longest time since the last successful backup of a directory on this host, among " +
      "scheduled policies",
  }, (oldestFirst.find(({ isScheduled }) => isScheduled)?.ageMs ?? 0) / 1_000);
  if (!hasDetails) return [max];
  return [max, {
    name: "khutulun_backup_age_seconds",
    kind: "gauge",
    unit: "seconds",
    help: "Time since the last successful backup of a directory on this host",
    samples: oldestFirst.slice(0, directoriesMax).map(({ ref, directory, policy, ageMs }) => ({
      labels: { namespace: ref.namespace, service: ref.service, directory, policy },
      value: ageMs / 1_000,
    })),
  }];
}
