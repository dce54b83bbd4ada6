import { type HostPlan, isLongRunning } from "../../../plan/mod.ts";
import type { ItemResponse } from "../../../plugin/mod.ts";
import type { BuiltItem } from "../../services/items/built_item.ts";

/** The waits that only a later round or pass can end. */
const lastingWaits: ReadonlySet<string | undefined> = new Set([
  "WAIT_VALUE",
  "WAIT_EXCLUSIVE",
  "WAIT_ISOLATED",
]);

/** Whether a plugin has deferred an item's start to a later round. The plan may still prepare the item, for example with scripts. */
export function isDeferred(
  { steps }: HostPlan,
  id: string,
  answer: ItemResponse | undefined,
): boolean {
  return answer?.again !== undefined && answer.phase === "pending" &&
    steps.every((each) => each.item !== id || each.gate !== "start" || isLongRunning(each));
}

/**
 * Postpones the steps of instances whose dependency is deferred, or cannot start until a value is known or its fence opens. A later
 * round or pass plans both instances. Otherwise this round would wait for a dependency that it never starts.
 */
export function postponeBlockedStarts(
  plan: HostPlan,
  items: readonly Pick<BuiltItem, "item" | "needs">[],
  serves: (id: string) => boolean,
  answers: ReadonlyMap<string, ItemResponse> = new Map(),
): HostPlan {
  const unknown = plan.later.filter(({ code, item }) => lastingWaits.has(code) && !serves(item));
  const deferred = [...answers].filter(([id, answer]) => isDeferred(plan, id, answer));
  if (unknown.length === 0 && deferred.length === 0) return plan;
  const late = new Map(unknown.map(({ item }) => [item, item]));
  const users = Map.groupBy(
    items.filter(({ item }) => item.want === "running").flatMap(({ item, needs }) =>
      needs.map((need) => ({ need, id: item.id }))
    ),
    ({ need }) => need,
  );
  const postponeUsersOf = (need: string): void => {
    for (const { id } of users.get(need) ?? []) late.getOrInsert(id, need);
  };
  for (const [id] of deferred) postponeUsersOf(id);
  for (const [id] of late) postponeUsersOf(id);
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
