import { Host, Item } from "../../plugin-pdk/assemblyscript/mod";

/** Returns the file that systemd reads an item's variables from. It is beside the unit, so it is available whenever the unit is. */
export function variablesPath(item: Item, host: Host): string {
  return `${host.units}/${item.name}.env`;
}

/** Returns the file that podman reads a container's variables from. Its format has no quoting. */
export function containerVariablesPath(item: Item, host: Host): string {
  return `${host.units}/${item.name}.podman.env`;
}

/** Whether systemd and the shell accept a variable of this name. */
export function isShellVariable(name: string): bool {
  for (let i = 0; i < name.length; i++) {
    const code = name.charCodeAt(i);
    const isLetter = (code >= 0x41 && code <= 0x5a) || (code >= 0x61 && code <= 0x7a);
    const isDigit = code >= 0x30 && code <= 0x39;
    if (!isLetter && code != 0x5f && !(isDigit && i > 0)) return false;
  }
  return name.length > 0;
}
