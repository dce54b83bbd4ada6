/** The measured use of an instance. A missing figure is unknown, or does not apply. */
import * as z from "zod";
import { type Infer, problems, serviceRef } from "../api/schemas.ts";

export const instanceUsage = z.strictObject({
  ref: serviceRef,
  instance: z.string(),
  host: z.string(),
  /** The cores in use since the previous measurement, which is at most a minute old. */
  cpus: z.number().optional(),
  cpuSeconds: z.number().optional(),
  /** Includes the page cache, as the memory limits do. */
  memoryBytes: z.number().optional(),
  tasks: z.number().optional(),
  /** The automatic restarts since the instance was last started on request. */
  restarts: z.number().optional(),
  /** The systemd slice of a running program. */
  slice: z.string().optional(),
  /** The disk space of a directory. */
  sizeBytes: z.number().optional(),
}).meta({ id: "InstanceUsage" });
export type InstanceUsage = Infer<typeof instanceUsage>;

export const usageView = z.strictObject({
  instances: z.array(instanceUsage),
  /** Warnings about hosts that did not answer, and about quotas that are not enforced. */
  problems,
}).meta({ id: "Usage" });
export type UsageView = Infer<typeof usageView>;
