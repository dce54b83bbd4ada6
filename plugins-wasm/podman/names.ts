/** Resource that marks a container as running at the last check, which implies that its image is present. */
export const runningMarker = "other:container:ran";

/** Returns a name that podman accepts, by replacing the backslashes of systemd's escapes. */
export function podmanName(name: string): string {
  return name.split("\\").join("_");
}
