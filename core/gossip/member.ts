import type { Endpoint } from "../ports/mod.ts";
import { endpointOf, type MemberAddress } from "./address.ts";
import type { Alive } from "./codec/mod.ts";

/**
 * A member's SWIM state. A `suspect` member failed a probe and can still refute. A `dead` member did not refute in
 * time. A member that has `left` announced this itself. A dead member becomes alive again only with a higher
 * incarnation.
 */
export type Liveness = "alive" | "suspect" | "dead" | "left";

/** An entry of the member table. */
export interface Member {
  readonly name: string;
  address: MemberAddress;
  /** `address` in the form that is used for dialling. */
  endpoint: Endpoint;
  meta: Uint8Array;
  /** The announced protocol and application versions; empty if the member announced none. */
  vsn: Uint8Array;
  /** Only the member itself increments its incarnation. 0 means that no `alive` message was received yet. */
  incarnation: number;
  liveness: Liveness;
  /** When `liveness` last changed, on the caller's clock. */
  changedAtMs: number;
  /** The round-trip time of the last direct ack; `undefined` before the first ack. */
  roundTripMs?: number;
}

/** A read-only view of a member. */
export type MemberView = Readonly<Member>;

/**
 * Creates the entry for an unknown member. It starts as dead at incarnation 0, so that any `alive` message supersedes
 * it.
 */
export function newMember(name: string, address: MemberAddress, nowMs: number): Member {
  return {
    name,
    address,
    endpoint: endpointOf(address),
    meta: new Uint8Array(0),
    vsn: new Uint8Array(0),
    incarnation: 0,
    liveness: "dead",
    changedAtMs: nowMs,
  };
}

/** Whether a member is alive or suspect. */
export function isPresent(member: MemberView): boolean {
  return member.liveness === "alive" || member.liveness === "suspect";
}

/** Builds the `alive` message for a member from its entry in the member table. */
export function aliveMessage(member: Member): Alive {
  const { name, incarnation, address, meta, vsn } = member;
  return {
    type: "alive",
    incarnation,
    node: name,
    addr: address.bytes,
    port: address.port,
    meta,
    vsn,
  };
}
