import type { Dead } from "./codec/mod.ts";
import { queueBroadcast } from "./dissemination.ts";
import { refute } from "./refutation.ts";
import { forgetLost, rememberLost } from "./rejoin.ts";
import type { Swim } from "./swim.ts";

/**
 * Handles a `dead` message: a member has failed or, if it sent the message itself, has left (section 8 of the protocol
 * page).
 */
export function onDead(swim: Swim, message: Dead, nowMs: number): void {
  const member = swim.members.get(message.node);
  if (!member || message.incarnation < member.incarnation) return;
  swim.suspicions.delete(message.node);
  if (member.liveness === "dead" || member.liveness === "left") {
    // The state is unchanged, but record the incarnation, so that older `alive` messages are ignored if they arrive
    // later.
    if (message.node !== swim.name) member.incarnation = message.incarnation;
    return;
  }
  if (message.node === swim.name && !swim.isLeaving) {
    return refute(swim, member, message.incarnation, nowMs);
  }
  const hasLeft = message.from === message.node;
  member.incarnation = message.incarnation;
  swim.members.setLiveness(member, hasLeft ? "left" : "dead", nowMs);
  queueBroadcast(swim, message, nowMs);
  if (message.node === swim.name) return;
  if (hasLeft) forgetLost(swim, member);
  else rememberLost(swim, member, nowMs);
  swim.notify({ kind: hasLeft ? "left" : "failed", member });
}

/** Leaves the cluster gracefully, by broadcasting a `dead` message from the local member about itself. */
export function leave(swim: Swim, nowMs: number): void {
  const member = swim.self();
  if (swim.isLeaving || !member) return;
  swim.isLeaving = true;
  const { name, incarnation } = swim;
  onDead(swim, { type: "dead", incarnation, node: name, from: name }, nowMs);
  if (swim.aliveOthers() > 0) swim.pendingNotification = "departed";
  else swim.notify({ kind: "departed" });
}
