/** Adds the number of the target's restores to a marker, because a restore may have removed the effect of a relationship's scripts. */
import { Item } from "../../plugin-pdk/assemblyscript/mod";

const separator = "%";

export function withRestores(mark: string, item: Item): string {
  const count = item.kind == "edge" ? item.properties.find("restore_count") : null;
  return count === null ? mark : mark + separator + count.toString();
}

export function withoutRestores(mark: string): string {
  return mark.split(separator)[0];
}
