/** Schemas of rolling reboots. */

import * as z from "zod";
import { type Infer, messageParts, shortText, texts } from "../../../runtime/api/schemas.ts";

export const rebootRequest = z.strictObject({
  hosts: z.array(shortText).min(1).optional(),
  /** A shell command to run on each host after it is drained. */
  run: z.string().min(1).max(4_096).optional(),
  ifNeeded: z.boolean().optional(),
  withData: z.boolean().optional(),
  /** The timeout for each stage of a host. */
  waitMs: z.number().min(1).optional(),
  dryRun: z.boolean().optional(),
}).meta({ id: "RebootRequest" });
export type RebootRequest = Infer<typeof rebootRequest>;

export const rebootView = z.strictObject({
  id: z.string(),
  at: z.string(),
  by: z.string(),
  run: z.string().optional(),
  ifNeeded: z.literal(true).optional(),
  withData: z.literal(true).optional(),
  waitMs: z.number(),
  unwell: texts,
  /** In a dry run: the hosts without which the shared state is unreachable. */
  stateHosts: texts.optional(),
  hosts: z.array(z.strictObject({
    host: z.string(),
    stage: z.enum(["waiting", "draining", "running", "rebooting", "returning", "done"]),
    note: z.string().optional(),
  })),
  state: z.enum(["running", "done", "stopped", "canceled"]),
  why: z.string().optional(),
  fix: z.string().optional(),
  parts: messageParts.optional(),
}).meta({ id: "Reboot", description: "A rolling reboot, one host after the other" });
export type RebootView = Infer<typeof rebootView>;
