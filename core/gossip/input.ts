import type { Problem } from "../base/mod.ts";
import type { Endpoint } from "../ports/mod.ts";
import type { StreamMessage } from "./codec/mod.ts";

/** A timer that `step()` has scheduled. Stale timers are ignored, so the caller need not cancel them. */
export type Timer =
  | { readonly kind: "probe" }
  | { readonly kind: "probeTimeout"; readonly seqNo: number }
  | { readonly kind: "probeDeadline"; readonly seqNo: number }
  | { readonly kind: "relayTimeout"; readonly seqNo: number }
  | { readonly kind: "suspicion"; readonly member: string }
  | { readonly kind: "gossip" }
  | { readonly kind: "pushPull" }
  | { readonly kind: "echo" }
  | { readonly kind: "hurry"; readonly seed: string }
  | { readonly kind: "rejoin" };

/** An event for the state machine. */
export type Input =
  /** Announces the local member and schedules its timers. Must be the first input, and must occur only once. */
  | { readonly kind: "start"; readonly meta: Uint8Array }
  /** A datagram arrived. */
  | { readonly kind: "packet"; readonly from: Endpoint; readonly bytes: Uint8Array }
  /** The first message of an incoming connection. `stream` identifies the connection. */
  | {
    readonly kind: "stream";
    readonly stream: number;
    readonly from: Endpoint;
    readonly message: StreamMessage;
  }
  /** The first message of an incoming connection could not be decoded. */
  | {
    readonly kind: "unreadable";
    readonly stream: number;
    readonly from: Endpoint;
    readonly problem: Problem;
  }
  /** The reply in an outgoing TCP exchange. */
  | { readonly kind: "answer"; readonly exchange: number; readonly message: StreamMessage }
  /** An outgoing TCP exchange ended without a reply. If `problem` is absent, no reply was expected. */
  | { readonly kind: "ended"; readonly exchange: number; readonly problem?: Problem }
  | { readonly kind: "timer"; readonly timer: Timer }
  /** Joins a cluster through any of these seeds. A seed is retried for as long as it is not a member. */
  | { readonly kind: "join"; readonly seeds: readonly Endpoint[] }
  /**
   * Leaves the cluster gracefully. A `departed` notification follows when the leave message has been fully broadcast.
   */
  | { readonly kind: "leave" }
  /** Announces new metadata. */
  | { readonly kind: "update"; readonly meta: Uint8Array }
  /**
   * Broadcasts a payload by gossip. Receivers must rebroadcast it themselves. Replaces any queued payload with the same
   * key. An urgent payload is also sent to a few members at once.
   */
  | {
    readonly kind: "broadcast";
    readonly payload: Uint8Array;
    readonly key?: string;
    readonly isUrgent?: boolean;
  }
  /** Sends a payload to one member, in one datagram or over TCP. */
  | {
    readonly kind: "message";
    readonly to: string;
    readonly payload: Uint8Array;
    readonly isReliable: boolean;
  }
  /** Sets the application state that is included in every push/pull. */
  | { readonly kind: "userState"; readonly state: Uint8Array }
  /**
   * Changes the keyring. To rotate, add the new key on every member, then use it on every member, then remove the old
   * key.
   */
  | { readonly kind: "key"; readonly action: "add" | "use" | "remove"; readonly key: Uint8Array };
