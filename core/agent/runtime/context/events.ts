import type { ServiceRef, WaitReason } from "../../../base/mod.ts";
import type { Phase } from "../../../plugin/mod.ts";

/**
 * All event types, with the values in each event's `data`. Types are stable, because scripts may match on them. Other
 * versions may have recorded other types and fewer values.
 *
 * `why` is a sentence with the reason. It becomes part of the event's message and is not stored in `data`.
 */
export interface EventValues extends Record<Phase, PhaseValues> {
  readonly deployed: GenerationValues;
  readonly deleting: GenerationValues;
  readonly "failed-over": GenerationValues;
  /** A service changed, or, if `action` is absent, one instance changed on its current host. */
  readonly changed:
    | GenerationValues
    | { readonly generation: number; readonly why?: string } & Requested;
  readonly moved: Requested & {
    readonly generation: number;
    readonly from?: string;
    readonly to: string;
    readonly why?: string;
  };
  readonly "rolled-back": { readonly generation: number; readonly why: string };
  /** A change does harm, because a user has confirmed the change, or because the change must not be refused. */
  readonly impact: { readonly generation: number; readonly why: string };
  /** The instance `by` has proposed a change that would do harm. */
  readonly "proposal-refused": { readonly by: string; readonly why: string };
  /** Instances stay on a host that is down, because they cannot be placed elsewhere. */
  readonly stranded: Reason;

  readonly restarted: {
    readonly count?: number;
    /** The number of consecutive failed health checks, if they caused the restart. */
    readonly failures?: number;
  };
  readonly repaired: { readonly why: string };
  /** A command is taking long. Recorded only a few times per command. */
  readonly underway: { readonly step: string; readonly minutes: number; readonly said?: string };
  readonly removed: {
    readonly host: string;
    /** The host has stopped managing the instance, which keeps running. */
    readonly ejected?: true;
  };
  /** Version 0.1.0 does not set `recordsKeptData`, and leaves no other trace of the directories that stay. */
  readonly deleted: { readonly recordsKeptData?: true };
  readonly cleaned: {
    readonly host: string;
    readonly service: string;
    readonly items: readonly string[];
  };

  /** A run of an operation or workflow has started. */
  readonly "run-begun": Requested & {
    readonly run: string;
    readonly name: string;
    readonly why?: string;
  };
  readonly "run-ended": {
    readonly run: string;
    readonly name: string;
    readonly state: string;
    readonly why?: string;
  };
  /** A trigger was suspended because it would fire itself endlessly. */
  readonly "trigger-held": { readonly trigger: string; readonly why: string };

  readonly moving: { readonly move: string; readonly to: string } & MoveStage;
  readonly "handed-over": {
    readonly move: string;
    readonly to: string;
    /** The generation that places the instance on its new host. */
    readonly generation: number;
  };
  readonly "move-failed": { readonly move: string; readonly why: string };

  readonly "set-aside": { readonly path: string; readonly isDiskBack?: true };
  readonly purged: { readonly path: string };
  readonly replaced: { readonly path: string };
  /** The host had reported data at this path, and has lost both the files and its record of them. */
  readonly "data-lost": { readonly host: string; readonly path: string };
  /** The host's disk has returned to an older state. */
  readonly "data-old": { readonly host: string };
  readonly restored: RestoredFrom;
  readonly "backed-up": { readonly backup: string; readonly to: string; readonly tookMs: number };
  readonly "backup-failed": { readonly policy: string; readonly why: string };
  readonly "backup-tried": { readonly backup: string; readonly tookMs: number };

  readonly certified: { readonly node: string; readonly issuer: string; readonly until: string };
  readonly "not-certified": { readonly node: string; readonly why: string };

  readonly host: {
    readonly host: string;
    readonly drained?: true;
    readonly cordoned?: boolean;
    /** `null` means that the label was removed. */
    readonly labels: Readonly<Record<string, string | null>>;
  };
  readonly "host-left": { readonly host: string };
  /** Other hosts have detected that the host's agent is down. */
  readonly "host-dead": { readonly host: string };
  /** `since` is the start of the downtime (RFC 3339). */
  readonly "host-back": { readonly host: string; readonly since?: string };
  readonly "host-joined": { readonly host: string };
  /** Another machine has the host's identity. `name` is that machine's own name, if known. */
  readonly "host-duplicate": {
    readonly host: string;
    readonly address: string;
    readonly name?: string;
  };
  readonly "host-rebooting": { readonly host: string };
  /** A rolling reboot has ended. */
  readonly "reboots-ended": { readonly state: string; readonly why?: string };
  readonly "host-lost": { readonly host: string };
  /** `why` is set if some hosts have not learned of the removal yet. */
  readonly "host-removed": { readonly host: string; readonly why?: string };
  /** The host could not reach shared storage. `stopped` lists the instances that it stopped for that reason. */
  readonly "state-outage": {
    readonly host: string;
    readonly durationMs: number;
    readonly stopped: readonly string[];
  };
  /** The host has resumed after a restore of the state. `services` lists the services for which it had newer changes than the backup. */
  readonly "state-restored": {
    readonly host: string;
    readonly services: readonly string[];
    readonly damaged?: readonly string[];
  };

  readonly registered:
    | { readonly kind: string; readonly name: string; readonly digest: string }
    | { readonly version: string; readonly packages: readonly PackageName[] };
  readonly unregistered: PackageName;
}

export type EventType = keyof EventValues;

/** An event to record: its type and values, with the service and item that it concerns. */
export type AgentEvent =
  & {
    readonly ref?: ServiceRef;
    readonly item?: string;
    /** The generation of the applied request. `khutulun why` omits the problems of earlier requests. */
    readonly request?: number;
    /** The requesting user, as named in the audit log. A requesting program is named in `data` instead. */
    readonly by?: string;
  }
  & { [Type in EventType]: { readonly type: Type; readonly data: EventValues[Type] } }[EventType];

/** Why a service gets a new generation. */
export type GenerationCause =
  /** If `by` names an instance, the service is a child of that instance's service. */
  | { readonly action: "deploy"; readonly by?: string; readonly why?: string }
  /** `why` is set for a child service: the program's reason, or the deletion of the parent. */
  | { readonly action: "delete"; readonly why?: string }
  | {
    readonly action:
      | "restart"
      | "stop"
      | "start"
      | "place-again"
      | "continue-update"
      | "finish-update"
      | "stop-for-export"
      | "start-after-export"
      | "start-after-restore";
  }
  /** An instance has proposed new inputs for its service. */
  | {
    readonly action: "propose";
    readonly by: string;
    readonly inputs: readonly string[];
    readonly why: string;
  }
  /** `from` names a backup. If absent, set-aside data is restored. */
  | { readonly action: "restore-data"; readonly from?: string }
  /** `to` names an earlier request. If absent, the newest request failed. */
  | { readonly action: "roll-back"; readonly to?: number }
  | {
    readonly action: "move";
    readonly instance: string;
    readonly from?: string;
    readonly to: string;
  }
  /** The new host has all data of the instance. */
  | { readonly action: "finish-move"; readonly instance: string }
  | { readonly action: "cancel-move"; readonly instance: string }
  | {
    readonly action: "fail-over";
    readonly by: string;
    readonly lost: readonly { readonly host: string; readonly hasLeft: boolean }[];
  };

export type GenerationValues = GenerationCause & Requested & {
  readonly generation: number;
  /** The number of instances that change. */
  readonly changes: number;
  /** The total number of instances. */
  readonly instances: number;
};

interface Requested {
  /** The remote user who made the request. For a local command, the event's host identifies the origin. */
  readonly askedBy?: string;
}

type Reason = Partial<Pick<WaitReason, "code">> & { readonly why: string };

/** The values of an instance's phase change. */
export type PhaseValues = Partial<Reason> & {
  /** The instance restarted and reached the same phase again. */
  readonly isAgain?: true;
  /** How the process was killed, which its log cannot show: `It was ended by signal SIGKILL`. */
  readonly ended?: string;
};

/** The copy progress of a move. */
export type MoveStage =
  | { readonly stage: "copying" | "stopped" }
  | {
    readonly stage: "copied" | "compared";
    readonly bytes: number;
    readonly bytesDone: number;
    readonly bytesPerSecond: number;
  }
  /** The move will be retried. */
  | { readonly stage: "waiting"; readonly why: string };

type RestoredFrom =
  | { readonly source: "backup"; readonly path: string }
  | { readonly source: "set-aside"; readonly at: string }
  | { readonly source: "renamed"; readonly path: string; readonly to: string }
  | { readonly source: "nothing" };

interface PackageName {
  readonly kind: string;
  readonly name: string;
}
