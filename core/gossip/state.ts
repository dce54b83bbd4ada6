/** The types of the protocol state that `Swim` holds. */
import type { Endpoint } from "../ports/mod.ts";
import type { Member } from "./member.ts";

/** The running probe. At most one probe runs at a time. */
export interface Probe {
  readonly seqNo: number;
  readonly member: Member;
  readonly incarnation: number;
  readonly startMs: number;
  readonly deadlineMs: number;
  /** The number of members that were asked for an indirect ping and support nacks. */
  nacksExpected: number;
  nacks: number;
}

/** An indirect ping that runs on behalf of another member. */
export interface Relay {
  /** The requester's sequence number, which the relayed ack or nack must carry. */
  readonly seqNo: number;
  readonly requester: Endpoint;
  readonly wantsNack: boolean;
  isAnswered: boolean;
}

/** The reason for an outgoing TCP exchange. */
export type ExchangePurpose =
  | { readonly kind: "ping"; readonly seqNo: number }
  | { readonly kind: "pushPull" }
  /** An extra push/pull after a mass join. */
  | { readonly kind: "echo" }
  /** A push/pull that tries to reach a seed or a lost member. */
  | { readonly kind: "rejoin"; readonly key: string }
  | { readonly kind: "message" };

/**
 * A running outgoing TCP exchange. The caller of `step()` ends each exchange by its timeout, which bounds their number.
 */
export interface Exchange {
  readonly purpose: ExchangePurpose;
  readonly to: Endpoint;
}

/** The state of the extra push/pull that follows a mass join; see `echo.ts`. */
export interface Echo {
  isScheduled: boolean;
  /** Whether an echo push/pull is still to be started or answered. */
  isPending: boolean;
  /** The number of push/pulls that were started for the pending echo. */
  tries: number;
  /** The number of members that joined since the last echo. */
  newcomers: number;
}

export interface RetryState {
  readonly endpoint: Endpoint;
  attempts: number;
  nextAtMs: number;
}

/**
 * An address that was passed to `join`. Seeds do not expire, so that a cluster can be found even after all its members
 * have changed.
 */
export interface Seed extends RetryState {
  /** Whether the application was already notified that the seed is unreachable. */
  isKnownUnreached: boolean;
  /** Whether the seed has replied since it was last passed to `join`. */
  isAnswered: boolean;
  /** The number of fast retries since the last `join`. */
  fastRetries: number;
  isFastRetryScheduled: boolean;
}

/** A failed member that is retried periodically. */
export interface LostMember extends RetryState {
  readonly sinceMs: number;
}

/** A periodic task of the protocol; see `rounds.ts`. */
export type Round = "probe" | "pushPull" | "rejoin";
