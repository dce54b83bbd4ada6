/** The parts of a container's unit that pass the options for its image's volumes to podman. See `podman/image_volumes.ts`. */

/** The variable with the options. A command of the unit computes the value before each start. */
export const volumeOptionsVariable = "KHUTULUN_IMAGE_VOLUMES";

/** The argument of `podman run`. systemd splits the variable's value into words. */
export const volumeOptionsWord = "$" + volumeOptionsVariable;

/**
 * Returns the file that sets the variable, written with systemd's specifiers. The unit's name (`%N`) may have a backslash, which
 * `EnvironmentFile=` would take for an escape. The container's name has no special characters.
 */
export function volumeOptionsFile(container: string): string {
  return `%t/${container}.volumes`;
}

/** Removes these parts from a unit's text. They affect only the next start, so adding them needs no restart. */
export function withoutVolumeOptions(text: string): string {
  return text.split("\n").filter((line: string): bool =>
    !line.startsWith("EnvironmentFile=-%t/") || !line.endsWith(".volumes")
  ).join("\n")
    .replace(`\nPodmanArgs=${volumeOptionsWord}\n`, "\n")
    .replace(` ${volumeOptionsWord} `, " ");
}
