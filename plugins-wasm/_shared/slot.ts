import { Item } from "../../plugin-pdk/assemblyscript/mod";

/**
 * Returns the instance's part of its name, such as `web-0` or `web-0b`. Unlike the id, it stays the same when the new replica of a
 * start-first update replaces the old replica.
 */
export function slotOf(item: Item): string {
  const node = item.id.substring(0, item.id.lastIndexOf("-") + 1);
  const index = item.name.substring(item.name.lastIndexOf("-") + 1);
  // A very long name ends with a digest.
  return index.includes(".") ? item.id : node + index;
}

/** Returns the name that the instance has in its first slot: `khutulun.shop.web-0` for `khutulun.shop.web-0b`. */
export function firstSlotName(item: Item): string {
  let name = item.name;
  if (!slotOf(item).endsWith("b")) return name;
  while (name.endsWith("b")) name = name.substring(0, name.length - 1);
  return name;
}
