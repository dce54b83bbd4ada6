/** The parts of a container's unit that let it start without its DNS names. See `podman/local_names.ts`. */

/** The variable that is appended to each network alias. It is empty unless an environment file sets it. */
export const aliasSuffixVariable = "KHUTULUN_ALIAS_SUFFIX";

export const aliasSuffixWord = "${" + aliasSuffixVariable + "}";

/** The suffix of a withheld name, and of the folder with a network's environment files. */
export const withheldSuffix = ".withheld";

/** Removes these parts from a unit's text. They affect only the next start, so adding them needs no restart. */
export function withoutAliasSuffix(text: string): string {
  return text.split("\n").filter((line: string): bool =>
    line != `Environment=${aliasSuffixVariable}=` &&
    !(line.startsWith("EnvironmentFile=-%t/") && line.includes(`${withheldSuffix}/`))
  ).join("\n").split(aliasSuffixWord).join("");
}
