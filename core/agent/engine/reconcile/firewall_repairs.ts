/** A step that restores a firewall rule restarts nothing, so the step takes no turn in a rolling update. */
import { isWorkload, type Step } from "../../../plan/mod.ts";
import type { BuiltItem } from "../../services/items/built_item.ts";

/** Returns the steps that restore an item's own rule, or add a rule for a program. A new rule of a port or network is a change. */
export function firewallRepairs(steps: readonly Step[], items: readonly BuiltItem[]): Step[] {
  return steps.filter(({ gate, item: id, needs, owns }) => {
    if (gate || needs.length > 0 || owns.length === 0) return false;
    if (!owns.every((each) => each.startsWith("rule:"))) return false;
    const item = items.find((each) => each.item.id === id)?.item;
    return item?.want === "running" &&
      (isWorkload(item) || owns.every((each) => item.owned.includes(each)));
  });
}

/** Returns the items that get a repair, and neither start nor stop. Such an item's unit gets the rule for the next start too. */
export function onlyRepaired(steps: readonly Step[], repairs: readonly Step[]): Set<string> {
  const gated = new Set(steps.filter(({ gate }) => gate).map(({ item }) => item));
  return new Set(repairs.map(({ item }) => item)).difference(gated);
}
