import { Item, panic } from "../../plugin-pdk/assemblyscript/mod";
import { formerUnit, isRemovedNode } from "./removed_node";

/** Name prefixes of units that the host needs in order to run or to stay reachable. */
const essentialPrefixes = [
  "ssh.",
  "sshd.",
  "ssh@",
  "sshd@",
  "dbus.",
  "dbus-broker.",
  "systemd-",
  "user@",
]
  .concat(["user-runtime-dir@", "getty@", "serial-getty@", "console-getty.", "init."])
  .concat(["NetworkManager.", "networking.", "polkit."]);

const ownPrefixes = ["khutulun.", "khutulun-"];

/** Workload properties that have no effect on an adopted unit. */
const unsupportedProperties = [
  "secrets",
  "secret_values",
  "schedule",
  "retries",
  "retry_delay",
  "time_limit",
];

/** Returns the unit that an item names. Rejects Khutulun's own units and units that the host depends on. */
export function unitNamed(item: Item): string {
  if (isRemovedNode(item)) return formerUnit(item);
  const unit = item.properties.textOr("unit", "");
  if (!unit.endsWith(".service") || unit.startsWith("-") || unit.includes("/")) {
    panic(`${item.id}: unit must be the name of a service, such as nginx.service, found "${unit}"`);
  }
  for (let i = 0; i < ownPrefixes.length; i++) {
    if (unit.startsWith(ownPrefixes[i])) panic(`${item.id}: ${unit} is Khutulun's own`);
  }
  for (let i = 0; i < essentialPrefixes.length; i++) {
    if (!unit.startsWith(essentialPrefixes[i])) continue;
    panic(
      `${item.id}: the host itself needs ${unit}, so a service must not control it`,
      "Manage the unit outside Khutulun",
    );
  }
  return unit;
}

/** Rejects properties that would have no effect on an adopted unit. */
export function checkProperties(item: Item): void {
  for (let i = 0; i < unsupportedProperties.length; i++) {
    const value = item.properties.find(unsupportedProperties[i]);
    if (value === null || value.isNull) continue;
    panic(
      `${item.id}: "${unsupportedProperties[i]}" has no effect on an existing unit`,
      "Remove it, or use a Process that replaces the unit",
    );
  }
  if (item.properties.booleanOr("exclusive", false)) {
    panic(
      `${item.id}: it cannot be exclusive, because its unit starts at boot`,
      "Remove it, or use a Process that replaces the unit",
    );
  }
}
