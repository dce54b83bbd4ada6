import type { InstanceUsage } from "../../api/mod.ts";
import { formatBytes } from "../../base/mod.ts";
import type { Column } from "./table/table.ts";

function figure(
  title: string,
  key: "cpus" | "memoryBytes" | "tasks" | "restarts" | "sizeBytes",
  format: (value: number) => string,
): Column<InstanceUsage> {
  return { title, of: ({ [key]: value }) => value === undefined ? "" : format(value) };
}

export const usageColumns: readonly Column<InstanceUsage>[] = [
  { title: "SERVICE", of: ({ ref }) => ref.service },
  { title: "INSTANCE", of: ({ instance }) => instance },
  { title: "HOST", of: ({ host }) => host },
  figure("CPU", "cpus", (cpus) => `${(100 * cpus).toFixed(1)}%`),
  figure("MEMORY", "memoryBytes", formatBytes),
  figure("TASKS", "tasks", String),
  figure("RESTARTS", "restarts", String),
  figure("SIZE", "sizeBytes", formatBytes),
];
