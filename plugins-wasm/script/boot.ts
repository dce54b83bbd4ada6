import { readFile } from "../../plugin-pdk/assemblyscript/mod";
import { OperationsFolder } from "./folder";
import { starting } from "./roles";

/** Separates the boot from the rest of the marker of `start`. */
const separator = "@";

/** The record that names the boot of a `start` whose marker has none, because an older version ran the script. */
const bootRecord = "boot";

/** Returns a short id of the host's current boot, or an empty string if the host has none. */
export function currentBoot(): string {
  const file = readFile("/proc/sys/kernel/random/boot_id");
  return file === null ? "" : file.text.trim().substr(0, 8);
}

export function withBoot(mark: string, boot: string): string {
  return boot.length > 0 ? mark + separator + boot : mark;
}

export function withoutBoot(mark: string): string {
  return mark.split(separator)[0];
}

/** Returns the boot in which `start` last succeeded, or an empty string if that boot is unknown. */
export function bootOfStart(folder: OperationsFolder): string {
  const parts = folder.markOf(starting).split(separator);
  return parts.length > 1 ? parts[1] : folder.markOf(bootRecord);
}

/** Appends the step that attributes an earlier `start` to the current boot, and returns its key. */
export function recordBoot(folder: OperationsFolder, id: string, boot: string): string {
  const why = `record the boot in which ${id} runs`;
  return folder.write(`${bootRecord}.done`, "0644", `${boot}\n`, why);
}
