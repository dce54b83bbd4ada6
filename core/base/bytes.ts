const units = ["kB", "MB", "GB", "TB", "PB"] as const;
const memoryUnits = ["KiB", "MiB", "GiB", "TiB", "PiB"] as const;

/** Formats a size in decimal units, as used for disks: `512 bytes`, `1.2 GB`, `34 MB`. */
export function formatBytes(bytes: number): string {
  return format(bytes, 1_000, units);
}

/** Formats an amount of memory in binary units, as used in templates: `512 MiB`, `2.0 GiB`. */
export function formatMemory(bytes: number): string {
  return format(bytes, 1_024, memoryUnits);
}

function format(bytes: number, step: number, units: readonly string[]): string {
  if (bytes < step) return `${bytes} ${bytes === 1 ? "byte" : "bytes"}`;
  let amount = bytes / step;
  let at = 0;
  // An amount that would round to 1000 of a unit is shown as 1.0 of the next unit.
  for (; amount >= step - 0.5 && at < units.length - 1; at++) amount /= step;
  return `${amount < 9.95 ? amount.toFixed(1) : Math.round(amount)} ${units[at]}`;
}
