/**
 * Whether the item's node was removed from the template. Such an item has no properties, so only the ledger identifies
 * its unit.
 */
import { Item } from "../../plugin-pdk/assemblyscript/mod";
import { dropInName } from "./drop_in";
import { UnitRecords } from "./unit_records";

export function isRemovedNode(item: Item): bool {
  return item.want == "absent" && item.properties.textOr("unit", "").length == 0 &&
    item.properties.textOr("container", "").length == 0;
}

/** Whether a removed item was a container. Only adopted containers own a unit. */
export function wasContainer(item: Item): bool {
  return isRemovedNode(item) && item.owns(`unit:${item.name}.service`);
}

/**
 * Returns the unit that was limited or started for a removed item. Falls back to the name of a unit that does not
 * exist.
 */
export function formerUnit(item: Item): string {
  const end = `.d/${dropInName}`;
  for (let i = 0; i < item.owned.length; i++) {
    if (!item.owned[i].endsWith(end)) continue;
    const path = item.owned[i].slice(0, -end.length);
    return path.slice(path.lastIndexOf("/") + 1);
  }
  const started = new UnitRecords(item, "").started;
  return started.length > 0 ? started : `${item.name}.service`;
}
