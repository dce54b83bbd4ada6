import { fail } from "../../../base/mod.ts";

/**
 * The file with the variables of a workload whose values are secrets. It is beside the secrets themselves, of which none can
 * have such a name.
 */
export const valuesFile = "values.env";

/** The kernel starts no program with a longer variable, its name and `=` included (`MAX_ARG_STRLEN`). */
const variableBytesMax = 128 * 1024 - 1;

/** A variable, the name of the secret that it has the value of, and that value. */
export interface SecretVariable {
  readonly name: string;
  readonly secret: string;
  readonly value: Uint8Array;
}

/**
 * Returns what that file says: `NAME="value"` for each variable. systemd (`EnvironmentFile=`) and the shell read it alike, and
 * give each value as it is, byte for byte.
 *
 * Throws `TRUST_SECRET_INVALID` for what a variable cannot hold, or not with every release of systemd.
 */
export function valuesText(variables: readonly SecretVariable[]): string {
  return variables.map(({ name, secret, value }) => {
    const text = textOf(value);
    const why = !/^[A-Za-z_][A-Za-z0-9_]*$/.test(name)
      ? "The name of a variable is letters, digits and underscores"
      : name.length + 1 + value.length > variableBytesMax
      ? "It is longer than a variable can be, 128 KiB"
      : text === undefined
      ? "It is not UTF-8 text"
      : hasStrangeCharacter(text)
      ? "It has a control character, such as the end of a line in a file of Windows"
      : undefined;
    if (text !== undefined && why === undefined) {
      return `${name}="${text.replaceAll(/["$\\`]/g, "\\$&")}"\n`;
    }
    return fail("TRUST_SECRET_INVALID", {
      what: `Cannot give variable "${name}" the value of secret "${secret}"`,
      why,
      fix: `Name it in "secrets", not in "secret_values": the variable then has the path of a file`,
    });
  }).join("");
}

function textOf(value: Uint8Array): string | undefined {
  try {
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(value);
  } catch {
    return undefined;
  }
}

/** Whether there is a character for which some releases of systemd drop a variable. Tabs and line feeds are none. */
function hasStrangeCharacter(text: string): boolean {
  return /(?![\t\n\x80-\x9f])\p{Cc}|\p{Noncharacter_Code_Point}/u.test(text);
}
