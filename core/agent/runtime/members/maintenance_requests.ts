/** Maintenance requests between agents. */

import * as z from "zod";
import { type Infer, serviceRef, shortText, texts } from "../api/schemas.ts";

export const backupResult = z.strictObject({
  directory: z.string(),
  host: z.string(),
  backup: z.string(),
  made: z.string(),
  to: z.string(),
  tookMs: z.number(),
  isOnSameDisk: z.literal(true).optional(),
  warning: z.string().optional(),
  sizeBytes: z.number().optional(),
  /** The last output line of a trial's check. */
  checked: z.string().optional(),
  copy: z.strictObject({ copy: z.string(), at: z.string() }).optional(),
}).meta({ id: "BackupResult", description: "A backup that was created, verified or fetched" });
export type BackupResult = Infer<typeof backupResult>;

/** A backup request. The sender repeats the request with the same `id` until the response has results. */
const backupTask = z.strictObject({
  id: z.string().min(1),
  /** `fetch` extracts a backup as set-aside data. */
  do: z.enum(["make", "trial", "fetch"]),
  ref: serviceRef,
  policy: shortText,
  directories: texts,
  backup: shortText.optional(),
  by: z.string().optional(),
  newRepository: z.boolean().optional(),
});

/** The limit on the probes that a host sends at once. Each probe needs a socket. */
export const probesMax = 512;

const pathResult = z.strictObject({
  outcome: z.enum(["open", "closed", "rejected", "silent", "unknown"]),
  source: z.strictObject({ host: z.string(), port: z.number() }).optional(),
});

const challenges = z.strictObject({
  port: z.number().int().min(1).max(65_535),
  /** ACME responses by token; `null` removes one. */
  answers: z.record(shortText, shortText.nullable()),
});

/**
 * `look`: reread the maintenance documents. `reboot`: fail if the host cannot reboot. `authority`: install a new CA (PEM).
 * `listeners`: list the listening sockets that have no claim.
 * `probe`: probe these TCP ports of `host`, which is the sender or the receiver.
 * `duplicate`: the sender is a copy of `host`; with `relay`, the receiver forwards the request to that host.
 */
export const upkeepRequest = z.discriminatedUnion("ask", [
  z.strictObject({ ask: z.literal("look") }),
  z.strictObject({ ask: z.literal("listeners") }),
  z.strictObject({ ask: z.literal("state") }),
  z.strictObject({ ask: z.literal("state-copy") }),
  z.strictObject({ ask: z.literal("move-target"), id: shortText, to: z.string() }),
  z.strictObject({ ask: z.literal("move-pause"), generation: z.number() }),
  z.strictObject({ ask: z.literal("move-status") }),
  z.strictObject({ ask: z.literal("sites"), service: z.string(), sites: z.array(z.string()) }),
  z.strictObject({
    ask: z.literal("probe"),
    host: shortText,
    ports: z.array(z.number().int().min(1).max(65_535)).max(probesMax),
  }),
  z.strictObject({ ask: z.literal("reboot"), withData: z.literal(true).optional() }),
  z.strictObject({ ask: z.literal("challenges"), challenges }),
  z.strictObject({
    ask: z.literal("authority"),
    certificate: z.string().max(8_192),
    privateKey: z.string().max(8_192),
  }),
  z.strictObject({
    ask: z.literal("duplicate"),
    host: shortText,
    name: shortText,
    address: shortText,
    relay: z.boolean(),
  }),
  z.strictObject({ ask: z.literal("backup"), task: backupTask }),
]).meta({ id: "UpkeepRequest" });
export type UpkeepRequest = Infer<typeof upkeepRequest>;

/** The reason why a host's front cannot serve a site. */
const siteFault = z.strictObject({
  site: z.string(),
  kind: z.enum(["no-route", "no-replica", "no-connection"]),
  /** For `no-connection`: a replica, and the result of the connection attempt. */
  replica: z.strictObject({
    id: z.string(),
    host: z.string(),
    port: z.number(),
    detail: z.string(),
  }).optional(),
});
export type SiteFault = Infer<typeof siteFault>;

export const upkeepAnswer = z.strictObject({
  /** The host cannot write to shared storage. */
  hasLostState: z.boolean().optional(),
  /** The host also failed to send the alert about the storage outage. */
  cannotSend: z.boolean().optional(),
  /** The serial of the host's copy of the state. The copy is in use unless it is unreachable or outdated. */
  stateCopy: z.strictObject({ serial: z.number(), isInUse: z.boolean() }).optional(),
  /** The directory in which the host's agent uses the state. */
  statePath: z.string().optional(),
  /** The time for which a write to the state that has timed out may still arrive. */
  lateWriteMs: z.number().optional(),
  warnings: z.array(z.string()).optional(),
  siteFault: siteFault.optional(),
  probes: z.array(pathResult).optional(),
  listeners: z.array(
    z.strictObject({ key: z.string(), holder: z.string(), unit: z.string().optional() }),
  ).optional(),
  needsReboot: z.boolean().optional(),
  backups: z.array(backupResult).optional(),
}).meta({ id: "UpkeepAnswer" });
export type UpkeepAnswer = Infer<typeof upkeepAnswer>;

export type Challenges = Infer<typeof challenges>;
export type BackupTask = Infer<typeof backupTask>;
