import { spread } from "./dissemination.ts";
import { aliveOf, type Member } from "./member.ts";
import type { Swim } from "./swim.ts";

const incarnationMax = 0xffff_ffff;

/**
 * Refutes a claim about the local member by broadcasting `alive` with a higher incarnation than the claim's. Also
 * raises the local health score, because being suspected suggests that this member is slow.
 */
export function refute(swim: Swim, self: Member, said: number, nowMs: number): void {
  if (said >= incarnationMax) {
    // The incarnation cannot be raised. Wrapping to 0 would make peers ignore all later messages about this member.
    return swim.reportPeer(
      "GOSSIP_REFUSED",
      "Cannot correct a wrong report about this member",
      `The report has incarnation ${said}, the highest possible value`,
    );
  }
  swim.incarnation = Math.max(swim.incarnation, said) + 1;
  self.incarnation = swim.incarnation;
  swim.awareness.add(1);
  spread(swim, aliveOf(self), nowMs);
}
