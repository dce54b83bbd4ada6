import { formatRing, ringKeys } from "../../../../trust/mod.ts";
import type { AgentContext } from "../../../runtime/context/agent_context.ts";
import {
  type Controller,
  type ControllerTrigger,
  onStart,
} from "../../../runtime/controllers/controller.ts";
import type { Membership } from "../../../runtime/members/membership.ts";
import type { HostTrust } from "./host_trust.ts";

const intervalMs = 60_000;
/** A host that has just joined or returned needs secrets and keys soon, so maintenance runs more often after a membership change. */
const fastIntervalMs = 2_000;
const fastPeriodMs = 30_000;

/** Renews the host's certificate, learns new gossip keys, and seals secrets and keys for new hosts. */
export function trustController(
  { clock, logger, membership }: AgentContext,
  maintain: () => Promise<void>,
): Controller {
  let fastUntilMs = -Infinity;
  const onChange: ControllerTrigger = (enqueue) =>
    membership.onChange(() => {
      if (clock.monotonicMs() >= fastUntilMs) enqueue();
      fastUntilMs = clock.monotonicMs() + fastPeriodMs;
    });
  return {
    name: "trust",
    action: "maintain certificates, keys and secrets",
    triggers: [onStart, onChange],
    async reconcile() {
      await maintain().catch((error) => {
        logger.log("warning", "Certificates, keys or secrets could not be kept up", {
          error: String(error),
        });
      });
      return { ms: clock.monotonicMs() < fastUntilMs ? fastIntervalMs : intervalMs };
    },
  };
}

/** Updates the keys of the running gossip if the host's key ring changes. Returns the function that unsubscribes. */
export function followRing(trust: HostTrust, membership: Pick<Membership, "setKeys">): () => void {
  let before = formatRing(trust.ring);
  return trust.onChange(() => {
    const after = formatRing(trust.ring);
    if (after === before) return;
    before = after;
    membership.setKeys(ringKeys(trust.ring));
  });
}
