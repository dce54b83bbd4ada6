import { z } from "zod";
import type {
  BackupOptions,
  BackupOutcome,
  BackupResult,
  BackupView,
  CertificateView,
  FolderChange,
  FolderView,
  RebootRequest,
  RebootView,
  Receiver,
  ReceiverView,
  StateBackupOutcome,
  StateBackupSchedule,
  StateBackupView,
  UpkeepAnswer,
  UpkeepRequest,
} from "../../agent/mod.ts";
import { deployAnswer } from "./plan_schemas.ts";
import { dnsLabel, serviceRef, texts } from "./schemas.ts";

/** The forms of all by which a cluster looks after itself. */

export const folderView: z.ZodType<FolderView> = z.strictObject({
  name: z.string(),
  services: z.record(z.string(), z.string()),
  files: z.record(z.string(), z.string()).optional(),
}).meta({ id: "Folder", description: "A folder that was applied, with its services" });

export const folderChange: z.ZodType<FolderChange> = z.record(
  z.string().regex(/^[a-z0-9-]{1,63}\/[a-z0-9-]{1,63}$/, "is not NAMESPACE/NAME"),
  z.union([
    z.string().max(64),
    z.strictObject({ changed: z.string().max(64), file: z.string().max(4_096) }),
  ]).nullable(),
).meta({ id: "FolderChange" });

const minuteOfDay = z.number().int().min(0).max(24 * 60 - 1);

const reached = z.strictObject({
  command: z.string().min(1).max(4_096).optional(),
  mail: z.array(z.string().max(255)).min(1).max(32).optional(),
  from: z.string().max(255).optional(),
  webhook: z.string().max(4_096).optional(),
  webhookSecret: dnsLabel.optional(),
  form: z.enum(["json", "slack", "ntfy", "alertmanager"]).optional(),
  tokenSecret: dnsLabel.optional(),
  tokenHeader: z.string().max(255).optional(),
  quiet: z.strictObject({ from: minuteOfDay, to: minuteOfDay, zone: z.string().max(64) })
    .optional(),
});

export const receiver: z.ZodType<Omit<Receiver, "name">> = reached.meta({ id: "ReceiverOptions" });

export const receiverView: z.ZodType<ReceiverView> = reached.extend({
  name: z.string(),
  waiting: z.number(),
  sent: z.string().optional(),
  why: z.string().optional(),
}).meta({ id: "Receiver", description: "Who gets alerts, and how" });

const absolutePath = z.string().max(4_096).regex(/^\/[^\0\n]*$/, "is not an absolute path");

const scheduled = z.strictObject({
  to: absolutePath,
  schedule: z.string().max(255),
  keep: z.number().int().min(1).max(10_000),
});

export const stateBackupSchedule: z.ZodType<StateBackupSchedule> = scheduled
  .meta({ id: "StateBackupSchedule" });

export const stateBackupView: z.ZodType<StateBackupView> = scheduled.extend({
  host: z.string(),
  last: z.strictObject({ path: z.string(), at: z.string() }).optional(),
  next: z.string().optional(),
  why: z.string().optional(),
}).meta({ id: "StateBackups", description: "A host's schedule for backups of the shared state" });

export const stateBackupRequest: z.ZodType<{ readonly id: string; readonly to: string }> = z
  .strictObject({ id: z.string().min(1).max(64), to: absolutePath })
  .meta({ id: "StateBackupRequest" });

export const stateBackupOutcome: z.ZodType<StateBackupOutcome> = z.strictObject({
  host: z.string(),
  path: z.string().optional(),
}).meta({
  id: "StateBackupOutcome",
  description: "If path is absent, the backup is in progress: repeat the request with the same id",
});

export const backupView: z.ZodType<BackupView> = z.strictObject({
  ref: serviceRef,
  directory: z.string(),
  policy: z.string(),
  host: z.string(),
  to: z.string(),
  schedule: z.string(),
  kept: texts,
  last: z.string().optional(),
  tool: z.string().optional(),
  tookMs: z.number().optional(),
  next: z.string().optional(),
  tried: z.string().optional(),
  why: z.string().optional(),
  warning: z.string().optional(),
  waitsFor: z.string().optional(),
  isOnSameDisk: z.literal(true).optional(),
}).meta({ id: "Backups", description: "The backups of one directory by one policy" });

const word = z.string().min(1).max(255);

export const backupOptions: z.ZodType<BackupOptions> = z.strictObject({
  id: word,
  directory: word.optional(),
  policy: word.optional(),
  backup: word.optional(),
  to: word.optional(),
  newRepository: z.boolean().optional(),
}).meta({ id: "BackupOptions" });

const backupResult: z.ZodType<BackupResult> = z.strictObject({
  directory: z.string(),
  host: z.string(),
  backup: z.string(),
  made: z.string(),
  to: z.string(),
  tookMs: z.number(),
  isOnSameDisk: z.literal(true).optional(),
  warning: z.string().optional(),
  sizeBytes: z.number().optional(),
  checked: z.string().optional(),
  copy: z.strictObject({ copy: z.string(), at: z.string() }).optional(),
}).meta({ id: "BackupResult", description: "A backup that was made or read" });

export const backupOutcome: z.ZodType<BackupOutcome> = z.strictObject({
  underway: z.literal(true).optional(),
  waits: z.array(z.strictObject({ host: z.string(), waitsFor: z.string() })).optional(),
  results: z.array(backupResult),
  change: deployAnswer.optional(),
}).meta({ id: "BackupOutcome" });

const backupTask = z.strictObject({
  id: z.string().min(1),
  do: z.enum(["make", "trial", "fetch"]),
  ref: serviceRef,
  policy: word,
  directories: texts,
  backup: word.optional(),
  by: z.string().optional(),
  newRepository: z.boolean().optional(),
});

export const rebootRequest: z.ZodType<RebootRequest> = z.strictObject({
  hosts: z.array(word).min(1).optional(),
  run: z.string().min(1).max(4_096).optional(),
  ifNeeded: z.boolean().optional(),
  withData: z.boolean().optional(),
  waitMs: z.number().min(1).optional(),
  dryRun: z.boolean().optional(),
}).meta({ id: "RebootRequest" });

export const rebootView: z.ZodType<RebootView> = z.strictObject({
  id: z.string(),
  at: z.string(),
  by: z.string(),
  run: z.string().optional(),
  ifNeeded: z.literal(true).optional(),
  withData: z.literal(true).optional(),
  waitMs: z.number(),
  unwell: texts,
  hosts: z.array(z.strictObject({
    host: z.string(),
    stage: z.enum(["waiting", "draining", "running", "rebooting", "returning", "done"]),
    note: z.string().optional(),
  })),
  state: z.enum(["running", "done", "stopped", "canceled"]),
  why: z.string().optional(),
  fix: z.string().optional(),
}).meta({ id: "Reboot", description: "A round of reboots, one host after the other" });

export const certificateView: z.ZodType<CertificateView> = z.strictObject({
  ref: serviceRef,
  node: z.string(),
  names: texts,
  acme: z.string().optional(),
  state: z.enum(["valid", "waiting", "expired"]),
  until: z.string().optional(),
  previous: z.strictObject({ names: texts, until: z.string() }).optional(),
  renewing: z.literal(true).optional(),
  next: z.string().optional(),
  why: z.string().optional(),
}).meta({ id: "Certificate", description: "A certificate that programs show to their clients" });

const challenges = z.strictObject({
  port: z.number().int().min(1).max(65_535),
  answers: z.record(word, word.nullable()),
});

export const upkeepRequest: z.ZodType<UpkeepRequest> = z.discriminatedUnion("ask", [
  z.strictObject({ ask: z.literal("look") }),
  z.strictObject({ ask: z.literal("state") }),
  z.strictObject({ ask: z.literal("reboot"), withData: z.literal(true).optional() }),
  z.strictObject({ ask: z.literal("challenges"), challenges }),
  z.strictObject({
    ask: z.literal("authority"),
    certificate: z.string().max(8_192),
    privateKey: z.string().max(8_192),
  }),
  z.strictObject({ ask: z.literal("backup"), task: backupTask }),
]).meta({ id: "UpkeepRequest" });

export const upkeepAnswer: z.ZodType<UpkeepAnswer> = z.strictObject({
  hasLostState: z.boolean().optional(),
  cannotSend: z.boolean().optional(),
  needsReboot: z.boolean().optional(),
  backups: z.array(backupResult).optional(),
}).meta({ id: "UpkeepAnswer" });
