import { fail, formatServiceRef, message, suggest } from "../../../base/mod.ts";
import type { BuiltItem, ServiceSnapshot } from "../../services/items/built_item.ts";
import { confinementProblems, finalValueViolation } from "./violations.ts";
import type { ConfinementGrants } from "../../../store/mod.ts";

/**
 * The host's check of a confined service. It repeats the planner's check, because a graph can be written concurrently with the
 * confinement or by an older agent, and it checks values that depend on attributes.
 *
 * An item with a violation gets a `problem`, so the host neither starts nor changes it. The item can still be removed.
 */
export function confineItems(
  items: BuiltItem[],
  { clout, ref, resolver }: ServiceSnapshot,
  grants: ConfinementGrants,
): BuiltItem[] {
  const [first] = confinementProblems(clout, { ref, grants, resolver });
  return items.map((built): BuiltItem => {
    const { item, waitsFor } = built;
    // A removed instance may date from before the confinement, and its node may no longer be in the graph.
    if (item.want === "absent") {
      return { ...built, confinement: { violation: "The instance is being removed" } };
    }
    const violation = first
      ? `${first.what}: ${first.why}`
      : item.kind === "instance"
      ? finalValueViolation(item, item.properties, grants)
      : undefined;
    // An item that waits has placeholders for unknown values, and is not reconciled anyway.
    const isProblem = violation !== undefined && (first !== undefined || waitsFor === undefined);
    return {
      ...built,
      confinement: { violation, quotas: grants.quotas },
      ...(isProblem && { problem: violation }),
    };
  });
}

/** Throws in a confined namespace, in which only a service that breaks the rules has operations or workflows. */
export function refuseConfinedRun({ confinement, ref }: ServiceSnapshot): void {
  if (confinement === undefined) return;
  fail("AGENT_CONFINEMENT", {
    what: `Cannot run an operation or workflow of service "${formatServiceRef(ref)}"`,
    why: "The namespace is confined, and scripts run as root",
    fix: message("Use a job or ", suggest("service exec"), " instead"),
  });
}
