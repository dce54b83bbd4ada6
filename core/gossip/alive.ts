import { endpointOf, type MemberAddress, sameAddress } from "./address.ts";
import { type Alive, bounds, sameBytes } from "./codec/mod.ts";
import { queueBroadcast } from "./dissemination.ts";
import { countNewMember } from "./echo.ts";
import { aliveMessage, type Member, newMember } from "./member.ts";
import { refute } from "./refutation.ts";
import { forgetLost } from "./rejoin.ts";
import type { Swim } from "./swim.ts";
import { versionError } from "./versions.ts";

/** Handles an `alive` message (section 8 of the protocol page). */
export function onAlive(swim: Swim, message: Alive, nowMs: number): void {
  const isSelf = message.node === swim.name;
  if (isSelf && swim.isLeaving) return;
  const address = { bytes: message.addr, port: message.port || swim.address.port };
  const known = swim.members.get(message.node);
  // Fast path: nearly all `alive` entries in a push/pull are already known.
  const isOld = known !== undefined && !isSelf && message.incarnation <= known.incarnation;
  if (isOld && sameAddress(known.address, address)) return;
  const refusal = rejectionReason(swim, message, address, isSelf);
  if (refusal) {
    return swim.reportPeer(
      "GOSSIP_REFUSED",
      `Cannot admit gossip member "${message.node}"`,
      refusal,
    );
  }
  const isReclaim = known !== undefined && !sameAddress(known.address, address);
  if (isReclaim && !canReclaimName(swim, known, nowMs)) return reportConflict(swim, known, address);
  const member = known ?? newMember(message.node, copyAddress(address), nowMs);
  if (!known) swim.members.add(member);

  if (isSelf) {
    if (message.incarnation < member.incarnation) return;
    const isSame = message.incarnation === member.incarnation &&
      sameBytes(message.meta, member.meta) && sameBytes(message.vsn, member.vsn);
    if (!isSame) refute(swim, member, message.incarnation, nowMs);
    return;
  }
  if (message.incarnation <= member.incarnation && !isReclaim) return;
  swim.suspicions.delete(message.node);
  store(swim, member, message, address, nowMs);
  queueBroadcast(swim, { ...message, port: address.port }, nowMs);
}

/** Broadcasts an `alive` message for the local member, with its current metadata and the next incarnation. */
export function announce(swim: Swim, nowMs: number): void {
  const member = swim.self() ?? newMember(swim.name, swim.address, nowMs);
  if (!swim.self()) swim.members.add(member);
  member.incarnation = ++swim.incarnation;
  member.meta = swim.meta;
  member.vsn = swim.versions;
  swim.members.setLiveness(member, "alive", nowMs);
  queueBroadcast(swim, aliveMessage(member), nowMs);
}

function rejectionReason(
  swim: Swim,
  message: Alive,
  address: MemberAddress,
  isSelf: boolean,
): string | undefined {
  if (message.node === "") return "It has no name";
  if (address.bytes.length !== 4 && address.bytes.length !== 16) {
    return `Its address has ${address.bytes.length} bytes, an IP address has 4 or 16`;
  }
  if (address.port > 65_535) return `Its port is ${address.port}`;
  const versions = versionError(message.vsn);
  if (versions) return versions;
  if (isSelf) return undefined;
  if (!swim.members.get(message.node) && swim.members.size >= swim.settings.membersMax) {
    return `${swim.settings.membersMax} members are already known, which is the limit`;
  }
  return swim.vetoes({ name: message.node, address, meta: message.meta });
}

/** A name can be reclaimed from another address if its member has left, or has been dead for `reclaimMs`. */
function canReclaimName(swim: Swim, { liveness, changedAtMs }: Member, nowMs: number): boolean {
  const { reclaimMs } = swim.settings;
  return liveness === "left" ||
    (liveness === "dead" && reclaimMs > 0 && nowMs - changedAtMs >= reclaimMs);
}

function reportConflict(swim: Swim, known: Member, address: MemberAddress): void {
  const { host, port } = endpointOf(address);
  swim.reportPeer(
    "GOSSIP_NAME_TAKEN",
    `Cannot admit gossip member "${known.name}" at ${host}:${port}`,
    `A member with this name already exists at ${known.endpoint.host}:${known.endpoint.port}`,
  );
}

function store(
  swim: Swim,
  member: Member,
  message: Alive,
  address: MemberAddress,
  nowMs: number,
): void {
  const before = member.liveness;
  const isUpdate = !sameBytes(member.meta, message.meta);
  if (!sameAddress(member.address, address)) {
    member.address = copyAddress(address);
    member.endpoint = endpointOf(address);
  }
  member.incarnation = message.incarnation;
  if (isUpdate) member.meta = message.meta.slice();
  member.vsn = message.vsn.slice();
  swim.members.setLiveness(member, "alive", nowMs);
  forgetLost(swim, member);
  if (before === "dead" || before === "left") {
    countNewMember(swim, nowMs);
    swim.notify({ kind: "joined", member });
    return;
  }
  if (before === "suspect") {
    swim.probeBackoff.recordRefutation(member.name, nowMs);
    swim.notify({ kind: "recovered", member });
  }
  if (isUpdate) swim.notify({ kind: "updated", member });
}

/** Copies the address, because a decoded message is a view that would keep its whole packet in memory. */
function copyAddress({ bytes, port }: MemberAddress): MemberAddress {
  return { bytes: bytes.slice(0, bounds.packetBytesMax), port };
}
