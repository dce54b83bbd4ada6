import type { Problem, ServiceRef } from "../../../base/mod.ts";
import type { State } from "../state/views.ts";

/**
 * All services on all hosts at one look, and what a person has to fix. It is small for large clusters: what is as it mostly is, such as
 * a host that is alive, is left out.
 */
export interface BoardView {
  readonly cluster: {
    readonly id: string;
    readonly name: string;
    readonly mode: "system" | "user";
  };
  /** Whose answer this is. */
  readonly agent: { readonly host: string; readonly version: string };
  /** The time by the agent's clock, RFC 3339: ages count from it. */
  readonly at: string;
  /** What who asks may do. */
  readonly role: "administrator" | "reader";
  /** Said when the shared state does not answer: the rest is as it was last. */
  readonly isolated?: Problem;
  /** How many programs are ready, of those that are to run. Ports and directories do not count. */
  readonly ready: number;
  readonly wanted: number;
  readonly hosts: readonly BoardHost[];
  /** Those in trouble first, then those that were changed last. */
  readonly services: readonly BoardService[];
  /** What a person has to fix, worst and newest first. */
  readonly causes: readonly CauseView[];
}

export interface BoardHost {
  readonly name: string;
  /** What instances call it, where that is not its name. */
  readonly id?: string;
  readonly address: string;
  /** Absent while it is alive. */
  readonly liveness?: "suspect" | "dead" | "left";
  /** Its agent has said that it restarts, and is waited for: its programs run on there. */
  readonly restarting?: true;
  readonly cordoned?: true;
  readonly drained?: true;
  readonly lost?: true;
  readonly labels?: Readonly<Record<string, string>>;
  /** How much of it is in use, as parts of 1; `disk` is its fullest file system. */
  readonly load?: { readonly cpu: number; readonly memory: number; readonly disk: number };
}

/** For each node of a service the hosts of its copies, as places in `BoardView.hosts`: a host with two copies is there twice; -1 is nowhere. */
export type BoardCopies = Readonly<Record<string, readonly number[]>>;

/** A service, with its programs by how they are. */
export interface BoardService extends Readonly<Partial<Record<State, BoardCopies>>> {
  readonly name: string;
  /** Absent where it is `default`. */
  readonly namespace?: string;
  /** As lists of services say it; absent where it is `ready`. */
  readonly phase?: string;
}

/** What a person has to fix, with all that it keeps from running. */
export interface CauseView {
  /** The same as long as the cause is the same. */
  readonly id: string;
  /**
   * `instances` that fail; a `host` that is down; a `job` whose last run failed; a `change` that failed and was taken back; a `place`
   * that instances do not find on a host other than one that is to be free; a `cluster` in which nothing can be changed; a
   * `backup` or the renewal of a `certificate` that has failed; a `reboot` of hosts that has stopped.
   */
  readonly kind:
    | "instances"
    | "host"
    | "job"
    | "change"
    | "place"
    | "cluster"
    | "backup"
    | "certificate"
    | "reboot";
  /** `mailer of shop has failed on bravo` */
  readonly title: string;
  /** RFC 3339. */
  readonly since?: string;
  /** `It ended with exit code 3`, in one or two sentences. */
  readonly reason: string;
  readonly fix?: string;
  /** The end of its log. */
  readonly log: readonly string[];
  /** What has failed, or finds no place; not all where there are many. */
  readonly failed: readonly FailedView[];
  /** How many those are in all. */
  readonly count: number;
  /** The nodes of all these instances, as `SERVICE/NODE`. Present only if `failed` is incomplete. */
  readonly nodes?: readonly string[];
  /** The nodes that wait for it; not all where there are many. */
  readonly waiting: readonly { readonly ref: ServiceRef; readonly node: string }[];
  readonly host?: string;
  /** The command that says more: `khutulun why shop/mailer-0`. */
  readonly command?: string;
}

export interface FailedView {
  readonly ref: ServiceRef;
  readonly id: string;
  /** Absent where it has none. */
  readonly host?: string;
}

export interface DoctorFinding {
  readonly check: string;
  readonly status: "ok" | "warning" | "failed" | "skipped";
  readonly message: string;
  readonly fix?: string;
}
