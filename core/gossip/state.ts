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
  nacksWanted: number;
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
export type Purpose =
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
  readonly purpose: Purpose;
  readonly to: Endpoint;
}

/** The state of the extra push/pull that follows a mass join; see `echo.ts`. */
export interface Echo {
  isScheduled: boolean;
  /** Whether an echo push/pull is still to be started or answered. */
  isOwed: boolean;
  /** The number of push/pulls that were started for the pending echo. */
  tries: number;
  /** The number of members that joined since the last echo. */
  newcomers: number;
}

export interface Attempts {
  readonly endpoint: Endpoint;
  attempts: number;
  nextAtMs: number;
}

/**
 * An address that was passed to `join`. Seeds do not expire, so that a cluster can be found even after all its members
 * have changed.
 */
export interface Seed extends Attempts {
  /** Whether the application was already notified that the seed is unreachable. */
  isKnownUnreached: boolean;
  /** Whether the seed has replied since it was last passed to `join`. */
  isAnswered: boolean;
  /** The number of fast retries since the last `join`. */
  hurries: number;
  isHurried: boolean;
}

/** A failed member that is retried periodically. */
export interface LostMember extends Attempts {
  readonly sinceMs: number;
}

/** A periodic task of the protocol; see `rounds.ts`. */
export type Round = "probe" | "pushPull" | "rejoin";
