import type { ServiceRef } from "../../../base/mod.ts";
import type { TimedLines } from "../../../plugin/mod.ts";
import type { PeerAddress } from "./membership.ts";
import type { Endpoint } from "../../../ports/mod.ts";

export interface LogOptions extends ReachOptions {
  /** The number of trailing lines per instance. The default is all lines after `since`, or else 100. */
  readonly lines?: number;
  /** RFC 3339. Lines without timestamps are never filtered out. */
  readonly since?: string;
  readonly follow: boolean;
  /** Only the lines of this run of a job. */
  readonly run?: number;
  /** Only the program's own output. */
  readonly own?: boolean;
  /** Only the access log of this site, from the fronts. */
  readonly site?: string;
  /** Only the output of the last builds. */
  readonly build?: boolean;
  /** Resume after these positions. Overrides the other options. */
  readonly after?: LogPositions;
}

/** The read positions of several instances' logs. */
export interface LogPositions {
  /**
   * For a log without a position, lines after this time are new. In microseconds since 1970: the newest line's time or
   * the last log lookup, or 0 if there was no line.
   */
  readonly newestUs: number;
  /** By instance and host: `web-0@alpha`. */
  readonly of: ReadonlyMap<string, LogPosition>;
  /** Positions were truncated: an unlisted log may be unread, or read up to `newestUs`. */
  readonly isCut?: boolean;
}

/** A position in an instance's log. */
export type LogPosition =
  /** After `lines` lines with the timestamp `atUs` (microseconds since 1970). 0 if no line was read yet. */
  | { readonly atUs: number; readonly lines: number }
  /** A byte offset, for a log file without timestamps. */
  | { readonly bytes: number };

/** Returns a log's name within its service. An instance has a separate log on each host. */
export function logName(instance: string, host: string): string {
  return `${instance}@${host}`;
}

interface ReachOptions {
  /** Only instances on this host: set when another agent asks, so that the request is not passed on again. */
  readonly here?: boolean;
}

export interface ExecOptions extends ReachOptions {
  /** Whether the command gets a terminal. */
  readonly terminal?: boolean;
  /** Runs the command in a new container or process, so that the instance need not be running. */
  readonly oneOff?: boolean;
}

export interface AttachCommand {
  readonly instance: string;
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly cwd?: string;
  /**
   * The timestamp format of log lines (see `TimedLines`). `placed` lines come from another agent and include positions.
   */
  readonly lines?: TimedLines | "placed";
  /** The log's name (see `logName`) and read position. */
  readonly log?: { readonly name: string; readonly after?: LogPosition };
  /** For a log file: the start offset, and the file size at that time. */
  readonly file?: { readonly fromBytes: number; readonly sizeBytes: number };
  /** Removes the values of secrets from a log line. */
  readonly redact?: (text: string) => string;
  /** Replaces the command with a TCP connection to the first of these endpoints that accepts it. */
  readonly endpoints?: readonly Endpoint[];
  /** Set if the instance is remote. The remote agent builds and runs the command. */
  readonly elsewhere?: RemoteAttachRequest;
}

/** A request to attach to an instance on another host. */
export interface RemoteAttachRequest {
  readonly host: PeerAddress;
  readonly ref: ServiceRef;
  readonly instance: string;
  readonly show: { readonly logs: LogOptions } | {
    readonly exec: readonly string[];
    readonly oneOff?: boolean;
  } | { readonly port: number };
  /** The original caller, for the audit log of the other host. */
  readonly by?: string;
}
