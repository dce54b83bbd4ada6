import { queueBroadcast } from "./dissemination.ts";
import { aliveMessage, type Member } from "./member.ts";
import type { Swim } from "./swim.ts";

const incarnationMax = 0xffff_ffff;

/**
 * Refutes a claim about the local member by broadcasting `alive` with a higher incarnation than the claim's. Also
 * raises the local health score, because being suspected suggests that this member is slow.
 */
export function refute(swim: Swim, self: Member, accusedIncarnation: number, nowMs: number): void {
  if (accusedIncarnation >= incarnationMax) {
    // The incarnation cannot be raised. Wrapping to 0 would make peers ignore all later messages about this member.
    return swim.reportPeer(
      "GOSSIP_REFUSED",
      "Cannot refute a false gossip message about this host",
      `The message has incarnation ${accusedIncarnation}, the highest possible value`,
    );
  }
  swim.incarnation = Math.max(swim.incarnation, accusedIncarnation) + 1;
  self.incarnation = swim.incarnation;
  swim.awareness.add(1);
  queueBroadcast(swim, aliveMessage(self), nowMs);
}
