/** Schemas of backups of the shared state. */

import * as z from "zod";
import type { Infer } from "../../runtime/api/schemas.ts";

const absolutePath = z.string().max(4_096).regex(/^\/[^\0\n]*$/, "is not an absolute path");

const scheduled = z.strictObject({
  to: absolutePath,
  schedule: z.string().max(255),
  keep: z.number().int().min(1).max(10_000),
});

export const stateBackupSchedule = scheduled
  .meta({ id: "StateBackupSchedule" });
export type StateBackupSchedule = Infer<typeof stateBackupSchedule>;

export const stateBackupView = scheduled.extend({
  host: z.string(),
  last: z.strictObject({ path: z.string(), at: z.string() }).optional(),
  next: z.string().optional(),
  why: z.string().optional(),
}).meta({ id: "StateBackups", description: "A host's schedule for backups of the shared state" });
export type StateBackupView = Infer<typeof stateBackupView>;

export const stateBackupRequest = z
  .strictObject({ id: z.string().min(1).max(64), to: absolutePath })
  .meta({ id: "StateBackupRequest" });

export const stateBackupOutcome = z.strictObject({
  host: z.string(),
  path: z.string().optional(),
}).meta({
  id: "StateBackupOutcome",
  description: "If path is absent, the backup is in progress: repeat the request with the same id",
});
export type StateBackupOutcome = Infer<typeof stateBackupOutcome>;
