/**
 * The failure detector. Each interval it pings one member: first directly, then through other members and over TCP
 * (SWIM, section 3.1).
 */
import { type Ack, encodePacketMessage, type Nack } from "./codec/mod.ts";
import type { Member, MemberView } from "./member.ts";
import { relayAck } from "./relay.ts";
import { scheduleRound } from "./rounds.ts";
import { dial, pingMessage, protocolMax, sendToMember, sendWithPiggyback } from "./sending.ts";
import { onSuspect } from "./suspect.ts";
import type { Swim } from "./swim.ts";
import { featureVersions } from "./versions.ts";

/** Starts the next probe. If a probe is still running, the next probe starts as soon as it ends. */
export function onProbeTimer(swim: Swim, nowMs: number): void {
  scheduleRound(swim, "probe", nowMs + swim.settings.probeIntervalMs);
  if (swim.probe) swim.isProbeDue = true;
  else probeNext(swim, nowMs);
}

function probeNext(swim: Swim, nowMs: number): void {
  swim.isProbeDue = false;
  // One pass over the member table finds a member to probe, if there is any.
  for (let tries = swim.members.size; tries >= 0; tries--) {
    const member = swim.members.nextInRound();
    if (!member) reapDeadMembers(swim, nowMs);
    else if (member.name !== swim.name && isProbed(member)) return probe(swim, member, nowMs);
  }
}

function isProbed({ liveness }: MemberView): boolean {
  return liveness === "alive" || liveness === "suspect";
}

/**
 * Removes members that have been dead or left for longer than `gossipToTheDeadMs`. Runs at the end of each probe round.
 */
function reapDeadMembers(swim: Swim, nowMs: number): void {
  const { gossipToTheDeadMs } = swim.settings;
  const forgotten = swim.members.forget((member) =>
    member.name !== swim.name && !isProbed(member) && nowMs - member.changedAtMs > gossipToTheDeadMs
  );
  for (const member of forgotten) swim.notify({ kind: "forgotten", member });
}

function probe(swim: Swim, member: Member, nowMs: number): void {
  const { settings, awareness } = swim;
  const seqNo = swim.nextSeqNo();
  const extraMs = swim.probeBackoff.extraMs(swim.members.size, nowMs);
  const deadlineMs = nowMs + awareness.scale(settings.probeIntervalMs) + extraMs;
  const { incarnation } = member;
  swim.probe = {
    seqNo,
    member,
    incarnation,
    startMs: nowMs,
    deadlineMs,
    nacksExpected: 0,
    nacks: 0,
  };
  const ping = pingMessage(swim, seqNo, member.name);
  if (member.liveness === "alive") sendWithPiggyback(swim, member.endpoint, ping);
  else {
    // Lifeguard's buddy system: send the `suspect` message with the ping, so that the member can refute immediately.
    const { name } = member;
    const suspicion = { type: "suspect", incarnation, node: name, from: swim.name } as const;
    sendToMember(swim, member, [encodePacketMessage(ping), encodePacketMessage(suspicion)]);
  }
  swim.schedule({ kind: "probeTimeout", seqNo }, nowMs + settings.probeTimeoutMs + extraMs / 2);
  swim.schedule({ kind: "probeDeadline", seqNo }, deadlineMs);
}

/** Handles a timeout of the direct ping: requests indirect pings from other members, and tries a TCP ping. */
export function onProbeTimeout(swim: Swim, seqNo: number, nowMs: number): void {
  const running = swim.probe;
  if (!running || running.seqNo !== seqNo) return;
  const { member } = running;
  const helpers = swim.members.choose(
    swim.settings.indirectChecks,
    ({ name, liveness }) => name !== swim.name && name !== member.name && liveness === "alive",
  );
  const { type: _, ...ping } = pingMessage(swim, seqNo, member.name);
  const { bytes: target, port } = member.address;
  for (const helper of helpers) {
    const nack = protocolMax(helper) >= featureVersions.nack;
    if (nack) running.nacksExpected++;
    sendWithPiggyback(swim, helper.endpoint, { ...ping, type: "indirectPing", target, port, nack });
  }
  if (!swim.settings.streamPing || protocolMax(member) < featureVersions.streamPing) return;
  dial(swim, {
    purpose: { kind: "ping", seqNo },
    to: member.endpoint,
    message: { ...ping, type: "ping" },
    wantsAnswer: true,
    timeoutMs: Math.max(1, running.deadlineMs - nowMs),
  });
}

/** Handles a UDP ack: a direct or indirect ack for the running probe, or an ack to relay to another member. */
export function onAck(swim: Swim, { seqNo }: Ack, nowMs: number): void {
  const running = swim.probe;
  if (!running || running.seqNo !== seqNo) return relayAck(swim, seqNo);
  const isDirect = nowMs - running.startMs <= swim.settings.probeTimeoutMs;
  if (isDirect) running.member.roundTripMs = nowMs - running.startMs;
  succeed(swim, nowMs);
}

/** Handles an ack that arrived only over TCP: the member is alive, but UDP to or from it is blocked. */
export function onStreamAck(swim: Swim, seqNo: number, nowMs: number): void {
  const running = swim.probe;
  if (!running || running.seqNo !== seqNo) return;
  swim.reportPeer(
    "GOSSIP_UNREACHABLE",
    `Cannot reach member "${running.member.name}" by UDP, only by TCP`,
    "Its replies to UDP pings do not arrive; a firewall may be dropping UDP between the hosts",
    running.member.endpoint,
  );
  succeed(swim, nowMs);
}

/** Handles a nack: the indirect ping failed too, but the local member's connection to the relaying member works. */
export function onNack(swim: Swim, { seqNo }: Nack): void {
  if (swim.probe?.seqNo === seqNo) swim.probe.nacks++;
}

function succeed(swim: Swim, nowMs: number): void {
  swim.awareness.add(-1);
  finish(swim, nowMs);
}

/** Handles a failed probe by marking the member as suspect. Each missing nack raises the local health score. */
export function onProbeDeadline(swim: Swim, seqNo: number, nowMs: number): void {
  const running = swim.probe;
  if (!running || running.seqNo !== seqNo) return;
  if (nowMs - running.deadlineMs > swim.settings.probeIntervalMs / 2) {
    // The local process was paused, so the ack may still be unread. Do not suspect the member.
    swim.awareness.add(1);
    return finish(swim, nowMs);
  }
  swim.awareness.add(
    running.nacksExpected > 0 ? Math.max(0, running.nacksExpected - running.nacks) : 1,
  );
  const { member, incarnation } = running;
  onSuspect(swim, { type: "suspect", incarnation, node: member.name, from: swim.name }, nowMs);
  finish(swim, nowMs);
}

function finish(swim: Swim, nowMs: number): void {
  swim.probe = undefined;
  if (swim.isProbeDue) probeNext(swim, nowMs);
}
