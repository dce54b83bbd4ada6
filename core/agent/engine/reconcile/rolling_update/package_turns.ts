import type { WaitReason } from "../../../../base/mod.ts";
import { hasTrait } from "../../../../plugin/mod.ts";
import type { BuiltItem } from "../../../services/items/built_item.ts";

/**
 * Updates a package in the turn of its first user on the host. If the package took its own turn, a waiting replica could start
 * the untested version after a crash, and a replica whose turn has come could restart with the old version.
 *
 * @param changed The items that have steps.
 * @param keepsOldVersion Returns the reason for which an item is not updated yet.
 * @returns For each changed package that follows its users: why the package waits, or `undefined` if it is updated now.
 */
export function packageTurns(
  items: readonly BuiltItem[],
  changed: ReadonlySet<string>,
  keepsOldVersion: (id: string) => WaitReason | undefined,
): ReadonlyMap<string, WaitReason | undefined> {
  const running = items.filter(({ item }) => item.want === "running");
  const turns = new Map<string, WaitReason | undefined>();
  for (const { item } of running) {
    if (!changed.has(item.id) || !hasTrait(item, "preparesHost")) continue;
    const users = running.filter(({ needs }) => needs.includes(item.id)).map(({ item }) => item.id);
    const reason = users.map(keepsOldVersion).find(Boolean);
    if (users.some((id) => changed.has(id) && !keepsOldVersion(id))) turns.set(item.id, undefined);
    else if (reason) turns.set(item.id, reason);
  }
  return turns;
}
