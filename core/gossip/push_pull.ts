/**
 * Push/pull: a full state sync with one member over TCP. It is used to join, and repairs updates that gossip missed.
 */
import type { Endpoint } from "../ports/mod.ts";
import type { NodeState, PushPull } from "./codec/mod.ts";
import type { Liveness } from "./member.ts";
import { pushPullIntervalMs, scheduleRound } from "./rounds.ts";
import { dial } from "./sending.ts";
import type { ExchangePurpose } from "./state.ts";
import type { Swim } from "./swim.ts";

/** Member states, indexed by their number on the wire. */
export const livenessNumbers: readonly Liveness[] = ["alive", "suspect", "dead", "left"];

/** Builds a push/pull message from the member table and the application state. */
export function localState(swim: Swim, join: boolean): PushPull {
  const nodes = swim.members.all().map((member): NodeState => ({
    name: member.name,
    addr: member.address.bytes,
    port: member.address.port,
    meta: member.meta,
    incarnation: member.incarnation,
    state: livenessNumbers.indexOf(member.liveness),
    vsn: member.vsn,
  }));
  return { type: "pushPull", join, nodes, userState: swim.userState };
}

/** Starts a push/pull with the member at `to`. */
export function pushPullWith(swim: Swim, to: Endpoint, purpose: ExchangePurpose): void {
  dial(swim, {
    purpose,
    to,
    message: localState(swim, purpose.kind === "rejoin"),
    wantsAnswer: true,
    timeoutMs: swim.settings.streamTimeoutMs,
  });
}

/** Starts a push/pull with a random alive member. */
export function pushPullWithAny(swim: Swim, purpose: ExchangePurpose): void {
  const [member] = swim.members.choose(
    1,
    ({ name, liveness }) => name !== swim.name && liveness === "alive",
  );
  if (member) pushPullWith(swim, member.endpoint, purpose);
}

export function onPushPullTimer(swim: Swim, nowMs: number): void {
  if (!swim.isLeaving) pushPullWithAny(swim, { kind: "pushPull" });
  scheduleRound(swim, "pushPull", nowMs + pushPullIntervalMs(swim));
}
