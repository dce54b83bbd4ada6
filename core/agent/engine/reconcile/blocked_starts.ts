import type { HostPlan } from "../../../plan/mod.ts";
import type { BuiltItem } from "../../services/items/built_item.ts";

/** The waits that only a later round or pass can end. */
const lastingWaits: ReadonlySet<string | undefined> = new Set([
  "WAIT_VALUE",
  "WAIT_EXCLUSIVE",
  "WAIT_ISOLATED",
]);

/**
 * Postpones the steps of instances whose dependency cannot start until a value is known, or until its fence opens. A later
 * round or pass plans both instances. Otherwise this round would wait for a dependency that it never starts.
 */
export function postponeBlockedStarts(
  plan: HostPlan,
  items: readonly Pick<BuiltItem, "item" | "needs">[],
  serves: (id: string) => boolean,
): HostPlan {
  const unknown = plan.later.filter(({ code, item }) => lastingWaits.has(code) && !serves(item));
  if (unknown.length === 0) return plan;
  const late = new Map(unknown.map(({ item }) => [item, item]));
  const users = Map.groupBy(
    items.filter(({ item }) => item.want === "running").flatMap(({ item, needs }) =>
      needs.map((need) => ({ need, id: item.id }))
    ),
    ({ need }) => need,
  );
  for (const [need] of late) {
    for (const { id } of users.get(need) ?? []) if (!late.has(id)) late.set(id, need);
  }
  const keys = new Set(plan.steps.filter(({ item }) => late.has(item)).map(({ key }) => key));
  if (keys.size === 0) return plan;
  // Also postpone every step that depends on a postponed step.
  for (const key of keys) {
    for (const step of plan.steps) if (step.needs.includes(key)) keys.add(step.key);
  }
  const left = new Set(plan.steps.filter(({ key }) => keys.has(key)).map(({ item }) => item));
  return {
    ...plan,
    steps: plan.steps.filter(({ key }) => !keys.has(key)),
    later: [
      ...plan.later,
      ...[...left].map((item) => ({
        item,
        code: "WAIT_READY" as const,
        why: `it waits for ${late.get(item) ?? "a step of the next planning round"}`,
      })),
    ],
  };
}
