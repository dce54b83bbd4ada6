import type { ServiceRef } from "../../../base/mod.ts";
import type { TimedLines } from "../../../plugin/mod.ts";
import type { PeerAddress } from "./membership.ts";

export interface LogOptions extends ReachOptions {
  /** How many of the last lines of each instance; where absent, all since `since`, or a hundred. */
  readonly lines?: number;
  /** RFC 3339. Lines that do not tell their times come whenever they are of. */
  readonly since?: string;
  readonly follow: boolean;
  /** Only the lines of this run of a job. */
  readonly run?: number;
  /** What was read of them before: only what comes after it, whatever else is asked for. */
  readonly after?: LogPlaces;
}

/** The read positions of several instances' logs. */
export interface LogPlaces {
  /**
   * Of a log that is not among them, all is new that was written later, in microseconds since 1970: the time of the newest line, or
   * when logs were looked for last; 0 where there was no line.
   */
  readonly newestUs: number;
  /** By instance and host: `web-0@alpha`. */
  readonly of: ReadonlyMap<string, LogPlace>;
  /** There were too many to name all: of others nothing may have been read, or all until then. */
  readonly isCut?: boolean;
}

/** A place in the log of an instance. */
export type LogPlace =
  /** After so many of the lines that were written at this time, in microseconds since 1970; 0 where none was read yet. */
  | { readonly atUs: number; readonly lines: number }
  /** After so many bytes of its file: its lines do not tell their times. */
  | { readonly bytes: number };

/** Returns the name of an instance's log among those of its service: it has another one on another host. */
export function logName(instance: string, host: string): string {
  return `${instance}@${host}`;
}

export interface ReachOptions {
  /** Only instances on this host: set when another agent asks, so that the request is not passed on again. */
  readonly here?: boolean;
}

export interface ExecOptions extends ReachOptions {
  /** Whether the command gets a terminal. */
  readonly terminal?: boolean;
}

export interface AttachCommand {
  readonly instance: string;
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly cwd?: string;
  /** How the lines of a log tell their times; see `TimedLines`. With their places too where another agent shows it. */
  readonly lines?: TimedLines | "placed";
  /** Where the log is (see `logName`), and up to where it was read. */
  readonly log?: { readonly name: string; readonly after?: LogPlace };
  /** Of a log that is a file: where reading begins, and how large it was then. */
  readonly file?: { readonly fromBytes: number; readonly sizeBytes: number };
  /** Set where the instance is on another host: its agent knows the command, and runs it. */
  readonly elsewhere?: AttachElsewhere;
}

/** What the agent of another host is to attach. */
export interface AttachElsewhere {
  readonly host: PeerAddress;
  readonly ref: ServiceRef;
  readonly instance: string;
  readonly show: { readonly logs: LogOptions } | { readonly exec: readonly string[] };
}
