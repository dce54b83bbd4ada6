/** Schemas of data backups. */

import * as z from "zod";
import { deployAnswer } from "../../../engine/deploy/requests.ts";
import { type Infer, serviceRef, shortText, texts } from "../../../runtime/api/schemas.ts";
import { backupResult } from "../../../runtime/members/maintenance_requests.ts";

export const backupView = z.strictObject({
  ref: serviceRef,
  directory: z.string(),
  policy: z.string(),
  host: z.string(),
  to: z.string(),
  schedule: z.string(),
  /** The names of the retained backups, oldest first. */
  kept: texts,
  last: z.string().optional(),
  tool: z.string().optional(),
  tookMs: z.number().optional(),
  next: z.string().optional(),
  /** The time of the last successful trial restore. */
  tried: z.string().optional(),
  /** The reason that the last attempt failed. */
  why: z.string().optional(),
  warning: z.string().optional(),
  waitsFor: z.string().optional(),
  /** The backups are on the data's file system, and would be lost with it. */
  isOnSameDisk: z.literal(true).optional(),
}).meta({ id: "Backups", description: "The backups of one directory by one policy" });
export type BackupView = Infer<typeof backupView>;

export const backupOptions = z.strictObject({
  /** Repeat the request with the same id while the response is `underway`. */
  id: shortText,
  directory: shortText.optional(),
  /** By default, all policies make a backup, and a restore reads from the first. */
  policy: shortText.optional(),
  /** A backup's name, or `latest`. */
  backup: shortText.optional(),
  to: shortText.optional(),
  /** Makes the backup even if the repository lacks the earlier backups. */
  newRepository: z.boolean().optional(),
}).meta({ id: "BackupOptions" });

export const restoreBackupOptions = backupOptions.extend({
  /** Cancels the restore with this id, or fails if that is too late. */
  cancel: z.literal(true).optional(),
});
export type RestoreBackupOptions = Infer<typeof restoreBackupOptions>;
export type BackupOptions = Infer<typeof backupOptions>;

export const backupOutcome = z.strictObject({
  underway: z.literal(true).optional(),
  waits: z.array(z.strictObject({ host: z.string(), waitsFor: z.string() })).optional(),
  results: z.array(backupResult),
  change: deployAnswer.optional(),
}).meta({ id: "BackupOutcome" });
export type BackupOutcome = Infer<typeof backupOutcome>;
