import type { WaitReason } from "../../../base/mod.ts";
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
 * Returns the items whose dependency is deferred, or cannot start until a value is known or its fence opens. A later round or pass
 * plans them. Otherwise this round would wait for a dependency that it never starts.
 */
export function blockedStarts(
  plan: HostPlan,
  items: readonly Pick<BuiltItem, "item" | "needs">[],
  serves: (id: string) => boolean,
  answers: ReadonlyMap<string, ItemResponse> = new Map(),
): ReadonlyMap<string, WaitReason> {
  const late = new Set([
    ...plan.later.filter(({ code, item }) => lastingWaits.has(code) && !serves(item))
      .map(({ item }) => item),
    ...answers.keys().filter((id) => isDeferred(plan, id, answers.get(id))),
  ]);
  const blocked = new Map<string, WaitReason>();
  if (late.size === 0) return blocked;
  const users = Map.groupBy(
    items.filter(({ item }) => item.want === "running").flatMap(({ item, needs }) =>
      needs.map((need) => ({ need, id: item.id }))
    ),
    ({ need }) => need,
  );
  for (const need of late) {
    for (const { id } of users.get(need) ?? []) {
      late.add(id);
      blocked.getOrInsert(id, { code: "WAIT_READY", why: `it waits for ${need}` });
    }
  }
  const changing = new Set(plan.steps.map(({ item }) => item));
  return new Map([...blocked].filter(([id]) => changing.has(id)));
}
