/** Schemas for listing, restoring, moving and purging data. */

import * as z from "zod";
import type { CopyRequest } from "../../../../copy/mod.ts";
import { dnsLabel, type Infer, problems, serviceRef, texts } from "../../../runtime/api/schemas.ts";
import { copyName } from "../../../runtime/members/peers.ts";

export const dataView = z.strictObject({
  ref: serviceRef,
  /** The directory's instance, such as `data-0`. */
  directory: z.string(),
  host: z.string(),
  path: z.string().optional(),
  /** `rest`: in place but unused. `kept`: in place after its service or node was removed. `left`: on a dead host or an unmounted disk. `aside`: renamed and kept until restored, purged or expired. */
  state: z.enum(["used", "rest", "kept", "left", "aside", "purging"]),
  usedBy: texts,
  /** Identifies set-aside data on its host. */
  copy: z.string().optional(),
  at: z.string().optional(),
  /** Hours that the host's agent has run since the data was set aside. */
  ageHours: z.number().optional(),
  /** The earliest date of automatic deletion. */
  until: z.string().optional(),
  sizeBytes: z.number().optional(),
  /** The mount point of the data's disk, while the disk is not mounted. */
  unmounted: z.string().optional(),
  /** The host no longer has the files, as after a reinstallation. */
  isLost: z.literal(true).optional(),
}).meta({ id: "Data", description: "A directory that a service uses or has used" });
export type DataView = Infer<typeof dataView>;

export const restoreDataOptions = z.strictObject({
  directory: z.string().min(1).optional(),
  copy: copyName.optional(),
  /** Starts with an empty `directory`, and sets the existing data aside. */
  empty: z.literal(true).optional(),
  /** Keeps the current data, and ends the notice that it may be old. Excludes all options but `directory`. */
  accept: z.literal(true).optional(),
  /** A host id or name. Defaults to the directory's current host. */
  to: z.string().min(1).optional(),
  /** A folder or tar file on that host. Repeat the request with the same `id` while the response is `underway`. */
  from: z.strictObject({
    path: z.string().startsWith("/", "is not an absolute path"),
    id: z.string().min(1).max(255),
    /** Cancels the restore with this id, or fails if that is too late. */
    cancel: z.literal(true).optional(),
  }).optional(),
}).meta({ id: "RestoreDataOptions" });
export type RestoreDataOptions = Infer<typeof restoreDataOptions>;

export const moveOptions = z.strictObject({
  instance: z.string().min(1),
  /** A host id or name. Defaults to any other host with capacity. */
  to: z.string().min(1).optional(),
  bytesPerSecond: z.number().int().min(1).optional(),
  /** Compares all content after the copy, regardless of size. */
  isThorough: z.literal(true).optional(),
}).meta({ id: "MoveOptions" });
export type MoveOptions = Infer<typeof moveOptions>;

/** Rejects an empty filter, which would select all set-aside data. */
export const purgeDataFilter = z.strictObject({
  namespace: dnsLabel.optional(),
  service: dnsLabel.optional(),
  directory: z.string().min(1).optional(),
  copy: copyName.optional(),
  /** Also selects the kept directories of `service`. If no data of a deleted service remains, removes its secrets. */
  volumes: z.literal(true).optional(),
  olderThanMs: z.number().int().min(1).optional(),
}).refine(
  ({ service, copy, olderThanMs }) => (service ?? copy ?? olderThanMs) !== undefined,
  'needs "service", "copy" or "olderThanMs"',
).refine(
  ({ namespace, olderThanMs, service, volumes }) =>
    !volumes || (namespace && service && !olderThanMs),
  '"volumes" needs "namespace" and "service", and excludes "olderThanMs"',
).meta({ id: "PurgeDataFilter", description: "Select data that matches all of these" });
export type PurgeDataFilter = Infer<typeof purgeDataFilter>;

export const purgeDataAnswer = z.strictObject({
  purged: z.array(dataView),
  /** Unreachable hosts, which keep their data. */
  problems,
}).meta({ id: "PurgeDataAnswer" });
export type PurgeDataAnswer = Infer<typeof purgeDataAnswer>;

const owners = z.array(z.tuple([z.number().int().min(0), z.number().int().min(0)]));

const pieceNumber = z.number().int().min(0);

/** A request from the agent that copies a directory. File names have one character per byte. */
export const copyRequest: z.ZodType<CopyRequest> = z.discriminatedUnion("ask", [
  z.strictObject({ ask: z.literal("list"), users: texts, groups: texts }),
  z.strictObject({
    ask: z.literal("files"),
    names: texts,
    owners: z.strictObject({ users: owners, groups: owners }).optional(),
  }),
  z.strictObject({ ask: z.literal("digests"), names: texts }),
  z.strictObject({
    ask: z.literal("pieces"),
    name: z.string(),
    run: z.strictObject({ first: pieceNumber, count: pieceNumber }),
  }),
  z.strictObject({ ask: z.literal("archive") }),
  z.strictObject({ ask: z.literal("size") }),
]).meta({ id: "CopyRequest" });

export interface ExportOptions {
  /** The directory's instance, such as `data-0`. */
  readonly directory: string;
  /** Reads the directory without stopping the instances that write to it. */
  readonly isRunning?: boolean;
  /** Receives progress messages. */
  readonly report: (line: string) => void;
}
