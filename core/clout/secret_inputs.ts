import type { Clout } from "./model.ts";

/** The key of the service's metadata under which the compiler lists the inputs that are marked as secret. */
export const secretInputsKey = "khutulun.secret_inputs";

export function secretInputNames(clout: Clout | undefined): string[] {
  const names = clout?.service.metadata.get(secretInputsKey);
  return Array.isArray(names) ? names.filter((each) => typeof each === "string") : [];
}

/** Returns the values that the graphs have for the inputs in `names`, and for the inputs that any of them marks. */
export function secretInputValues(
  clouts: readonly (Clout | undefined)[],
  names: readonly string[] = [],
): string[] {
  return [...new Set([...names, ...clouts.flatMap(secretInputNames)])]
    .flatMap((name) => clouts.map((clout) => clout?.service.inputs.get(name)))
    .filter((value) => typeof value === "string");
}
