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

/** Podman reads at most 64 KiB per line of an environment file, and a character has up to 3 bytes. */
const lineLengthMax: i32 = 20_000;

/** Whether podman's `--env-file` can hold `NAME=VALUE`. */
export function fitsPodmanFile(line: string): bool {
  return line.length <= lineLengthMax && !line.includes("\n") && !line.includes("\r") &&
    !" \t#".includes(line.charAt(0));
}

/** Whether all systemd versions accept the value in `EnvironmentFile=`. Some drop control characters other than tab and line feed. */
export function fitsUnitFile(value: string): bool {
  for (let i = 0; i < value.length; i++) {
    const code = value.charCodeAt(i);
    if ((code < 0x20 && code != 0x09 && code != 0x0a) || code == 0x7f) return false;
  }
  return true;
}
