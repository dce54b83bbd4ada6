/**
 * Gossip rounds: queued broadcasts are sent to a few random members per round, until they reach their retransmit limit.
 */
import { bounds, compoundHeaderBytes, encodePacketMessage } from "./codec/mod.ts";
import type { Alive, Dead, Suspect } from "./codec/mod.ts";
import type { MemberView } from "./member.ts";
import { packetSpace, sendToMember, takeBroadcasts } from "./sending.ts";
import type { Swim } from "./swim.ts";

/** Queues a broadcast about a member, replacing any older broadcast about that member. */
export function queueBroadcast(swim: Swim, message: Alive | Suspect | Dead, nowMs: number): void {
  swim.queue.queue(encodePacketMessage(message), message.node);
  scheduleGossip(swim, nowMs);
}

/** Queues a broadcast of an application payload. */
export function queueUserBroadcast(
  swim: Swim,
  payload: Uint8Array,
  key: string | undefined,
  nowMs: number,
): void {
  swim.userQueue.queue(encodePacketMessage({ type: "user", payload }), key);
  scheduleGossip(swim, nowMs);
}

/** Sends an application payload to as many members as a round would, without waiting for the round. */
export function sendAtOnce(swim: Swim, payload: Uint8Array): void {
  const isTarget = ({ liveness, name }: MemberView): boolean =>
    name !== swim.name && liveness === "alive";
  for (const member of swim.members.choose(swim.settings.gossipMembers, isTarget)) {
    sendToMember(swim, member, [encodePacketMessage({ type: "user", payload })]);
  }
}

/**
 * Starts the gossip timer. The timer runs only while there are queued broadcasts and members to send them to. A joining
 * member triggers a broadcast, which restarts the timer and also sends the queued messages.
 */
function scheduleGossip(swim: Swim, nowMs: number): void {
  if (swim.isGossipScheduled) return;
  swim.isGossipScheduled = true;
  // Jitter the first round, so that members that received the same message do not send simultaneously.
  swim.schedule({ kind: "gossip" }, nowMs + swim.random.next() * swim.settings.gossipIntervalMs);
}

export function onGossipTimer(swim: Swim, nowMs: number): void {
  const { queue, userQueue, settings } = swim;
  const space = packetSpace(swim) - compoundHeaderBytes;
  const targets = swim.members.choose(settings.gossipMembers, isGossipTarget);
  for (const member of targets) {
    const messages = takeBroadcasts(swim, space, bounds.compoundPartsMax);
    if (messages.length === 0) break;
    sendToMember(swim, member, messages);
  }
  swim.isGossipScheduled = targets.length > 0 && queue.size + userQueue.size > 0;
  if (swim.isGossipScheduled) swim.schedule({ kind: "gossip" }, nowMs + settings.gossipIntervalMs);

  function isGossipTarget({ name, liveness, changedAtMs }: MemberView): boolean {
    if (name === swim.name || liveness === "left") return false;
    return liveness !== "dead" || nowMs - changedAtMs < settings.gossipToTheDeadMs;
  }
}
