import { fail, formatServiceRef, type ServiceRef } from "../../../base/mod.ts";
import type { Instance } from "../../../plan/mod.ts";
import { type AgentContext, formatRfc3339 } from "../../runtime/context/agent_context.ts";
import { claimNames, freeTakenClaims, nameOf, type TakenClaim } from "./free_claims.ts";

/**
 * Takes all claims of a plan or none, and returns the new claims. `before` holds the instances of the current graph.
 *
 * A claim of another attempt at the same deploy is taken over. Neither attempt frees that claim; the claim review does.
 */
export async function takeClaims(
  context: AgentContext,
  ref: ServiceRef,
  { instances, before }: Record<"instances" | "before", readonly Instance[]>,
): Promise<TakenClaim[]> {
  const { store, clock } = context;
  const placed = claimNames(before.filter(({ want }) => want !== "absent"));
  const taken: TakenClaim[] = [];
  for (const instance of instances) {
    if (instance.want === "absent") continue;
    const { host } = instance;
    for (const { kind, key } of instance.claims) {
      const wanted = { ...ref, instance: instance.id, epoch: instance.epoch };
      const at = formatRfc3339(clock.nowMs());
      const isPlaced = placed.has(nameOf(host, { kind, key }));
      const result = await store.claims(host).take(kind, key, { ...wanted, at }, { isPlaced });
      if (result.taken) {
        if (result.isNew) taken.push({ kind, key, host, holder: result.holder });
        continue;
      }
      await freeTakenClaims(context, ref, taken);
      fail("AGENT_CLAIM_HELD", {
        what: `Cannot reserve ${kind} ${key} for "${instance.id}"`,
        where: { host, subject: instance.id },
        why: `"${result.by.instance}" of service "${formatServiceRef(result.by)}" holds it`,
        fix: "Deploy again: a different value is chosen, unless the template requires this value",
      });
    }
  }
  return taken;
}
