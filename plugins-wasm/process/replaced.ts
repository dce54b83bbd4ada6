import { Host, Item, Json, panic } from "../../plugin-pdk/assemblyscript/mod";

export const packageType = "org.khutulun:1.0::Package";

/** Adds the `replaces` name and the replaced unit to the definition for the systemd plugin. */
export function setReplaced(definition: Json, item: Item, host: Host, unit: Json | null): void {
  const name = item.properties.textOr("replaces", "");
  if (name.length == 0) return;
  definition.setText("replaces", name);
  if (unit === null) definition.setText("replacedUnit", replacedUnit(item, host));
  else if (unit.has("replaced")) definition.set("replacedUnit", unit.at("replaced"));
  if (lacksPackage(item)) definition.set("awaitsPackage", Json.boolean(true));
}

/** Whether the item requires a package that is not known to be installed. */
function lacksPackage(item: Item): bool {
  for (let i = 0; i < item.relations.length; i++) {
    const relation = item.relations[i];
    const isPackage = relation.other.at("types").asTexts().includes(packageType);
    if (relation.side != "source" || !isPackage) continue;
    if (!relation.other.at("attributes").has("version")) return true;
  }
  return false;
}

/** Returns the pre-existing unit that a process replaces, or an empty string if there is none. */
export function replacedUnit(item: Item, host: Host): string {
  const name = item.properties.textOr("replaces", "");
  if (name.length == 0) return "";
  if (host.systemd == "none") {
    panic(`${item.id}: it cannot replace "${name}": systemd does not run on this host`);
  }
  const end = name.substring(name.lastIndexOf(".") + 1);
  if (!isName(name) || otherTypes.includes(end)) {
    panic(`${item.id}: replaces must be the name of a service, such as nginx, found "${name}"`);
  }
  return end == "service" ? name : `${name}.service`;
}

const otherTypes = ["socket", "timer", "mount", "automount", "swap", "target", "path", "slice"]
  .concat(["scope", "device"]);

function isName(name: string): bool {
  for (let i = 0; i < name.length; i++) {
    const code = name.charCodeAt(i) | 0x20;
    const isLetter = code >= 0x61 && code <= 0x7a;
    if (!isLetter && !"0123456789:-_.@\\".includes(name.charAt(i))) return false;
  }
  return !name.startsWith("-") && !name.startsWith(".");
}
