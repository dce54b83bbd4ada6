/** The systemd slice of a confined namespace. It is below `system.slice`, where the agent's unit has priority. */

/** A dash in a slice's name would nest the slice of `shop-test` inside the slice of `shop`. */
export function sliceOf(namespace: string): string {
  return `system-khutulun.${namespace.replaceAll("-", "_")}.slice`;
}
