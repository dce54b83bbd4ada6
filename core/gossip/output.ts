import type { Problem } from "../base/mod.ts";
import type { Endpoint } from "../ports/mod.ts";
import type { Timer } from "./input.ts";
import type { MemberView } from "./member.ts";

/** A datagram to send. It may be lost. */
export interface Send {
  readonly to: Endpoint;
  readonly packet: Uint8Array;
}

/** An outgoing TCP exchange: connect, write `bytes`, read one message if `wantsAnswer` is set, and close. */
export interface Dial {
  readonly exchange: number;
  readonly to: Endpoint;
  readonly bytes: Uint8Array;
  readonly wantsAnswer: boolean;
  /** The timeout for the whole exchange. */
  readonly timeoutMs: number;
}

/**
 * The bytes to write to an incoming connection before closing it. If `bytes` is empty, the connection is only closed.
 */
export interface Reply {
  readonly stream: number;
  readonly bytes: Uint8Array;
}

/** A timer to fire at or after a time on the caller's clock. */
export interface Schedule {
  readonly timer: Timer;
  readonly atMs: number;
}

/** An event for the application. */
export type Notification =
  | {
    /**
     * - `joined`: a member is new or has returned.
     * - `updated`: the member's metadata changed.
     * - `suspected`: the member failed a probe.
     * - `recovered`: the member refuted the suspicion.
     * - `failed`: the member was declared dead.
     * - `left`: the member left gracefully.
     * - `forgotten`: the member's entry was removed.
     */
    readonly kind:
      | "joined"
      | "updated"
      | "suspected"
      | "recovered"
      | "failed"
      | "left"
      | "forgotten";
    readonly member: MemberView;
  }
  /** A payload from another member. Unless it was sent reliably, it can be reordered, duplicated or lost. */
  | { readonly kind: "message"; readonly payload: Uint8Array; readonly from: Endpoint }
  /** The application state from another member's push/pull. */
  | { readonly kind: "userState"; readonly state: Uint8Array; readonly isJoin: boolean }
  /** A seed or lost member was reached, and its member table was merged. */
  | { readonly kind: "reached"; readonly endpoint: Endpoint }
  /** A seed was unreachable or rejected the join. It will be retried. */
  | { readonly kind: "unreached"; readonly endpoint: Endpoint; readonly problem: Problem }
  /** The broadcast of the local member's new metadata has reached its retransmit limit. */
  | { readonly kind: "announced" }
  /** The leave broadcast has reached its retransmit limit, so the process may exit. */
  | { readonly kind: "departed" };

/**
 * The actions that `step()` returns. Perform `sends`, `dials` and `replies` first, because they reflect the state
 * before the next input. Then perform `schedules`, and finally `notifies` and `reports`. Do not call `step()` again
 * until all are done.
 */
export interface Outputs {
  readonly sends: Send[];
  readonly dials: Dial[];
  readonly replies: Reply[];
  readonly schedules: Schedule[];
  readonly notifies: Notification[];
  /** Non-fatal problems to log, such as rejected packets, name conflicts and unreachable members. */
  readonly reports: Problem[];
}

export function noOutputs(): Outputs {
  return { sends: [], dials: [], replies: [], schedules: [], notifies: [], reports: [] };
}
