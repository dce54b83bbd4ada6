import { fail, type JsonObject } from "../../../base/mod.ts";
import { hasTrait, type Item } from "../../../plugin/mod.ts";

/**
 * The environment file for a workload's `secret_values`. It is stored beside the secrets; no secret can have this name.
 */
export const valuesFile = "values.env";

/** The file for the variables that the container engine must not or cannot inherit. Each line is `NAME=value`, without quotes. */
export const literalValuesFile = ".values.list";

/** The names that a container engine, which runs as root, may have in its own environment. It and its helpers read many other names. */
export const inheritableVariable =
  /^([A-Z0-9]+_)*(PASSWORD|PASS|SECRET|TOKEN|KEY|CERTIFICATE|DSN|URL|URI)$/;
export const inheritableVariableText =
  "a name whose last word is PASSWORD, PASS, SECRET, TOKEN, KEY, CERTIFICATE, DSN, URL or URI";

/** The names, such as `app.db-password`, that a container accepts, although systemd and the shell do not. */
export const dottedVariable = /^(?![A-Za-z_]\w*$)\w[\w.-]*$/;

export function isDottedVariable(node: Pick<Item, "types">, name: string): boolean {
  return dottedVariable.test(name) && hasTrait(node, "mountsFiles");
}

/** The kernel's limit for one variable, including its name and `=` (`MAX_ARG_STRLEN`). */
const variableBytesMax = 128 * 1024 - 1;

export interface SecretVariable {
  readonly name: string;
  readonly secret: string;
  readonly value: Uint8Array;
  /** The text before and after the value. */
  readonly around?: readonly string[];
}

/** Returns the variable that has the URL for the secret variable `name`, with `{password}` in place of the secret. */
export function urlVariable(name: string): string {
  return `KHUTULUN_URL_${name}`;
}

/** Returns the text before and after the secret in a variable, escaped for the environment file, or else an empty list. */
export function textAround(
  { environment }: JsonObject,
  name: string,
  isLiteral = false,
): readonly string[] {
  const url = (environment as JsonObject | undefined)?.[urlVariable(name)];
  return typeof url === "string"
    ? /^(.*?)\{password\}(.*)$/.exec(url)?.slice(1).map((text) =>
      isLiteral ? text : escapeQuoted(text)
    ) ?? []
    : [];
}

function escapeQuoted(text: string): string {
  return text.replaceAll(/["$\\`]/g, "\\$&");
}

/**
 * Formats variables as `NAME="value"` lines, which systemd (`EnvironmentFile=`) and the shell both read byte for byte.
 * Throws `TRUST_SECRET_INVALID` for a value that some systemd release cannot pass in a variable.
 */
export function valuesText(variables: readonly SecretVariable[]): string {
  return variables.map(({ name, secret, value, around: [before = "", after = ""] = [] }) => {
    const text = textOf(value);
    const why = !/^[A-Za-z_][A-Za-z0-9_]*$/.test(name)
      ? "A variable name may contain only letters, digits and underscores"
      : name.length + 1 + value.length > variableBytesMax
      ? "The value exceeds the limit of 128 KiB for a variable"
      : text === undefined
      ? "It is not UTF-8 text"
      : hasUnsafeCharacter(text)
      ? "It contains a control character, such as a Windows line ending"
      : undefined;
    if (text !== undefined && why === undefined) {
      return `${name}="${before}${escapeQuoted(text)}${after}"\n`;
    }
    return fail("TRUST_SECRET_INVALID", {
      what: `Cannot set variable "${name}" to the value of secret "${secret}"`,
      why,
      fix: `Name it in "secrets", not in "secret_values": the variable then has the path of a file`,
    });
  }).join("");
}

/** Formats variables for `literalValuesFile`. Throws `TRUST_SECRET_INVALID` for a value that does not fit into one line. */
export function literalValuesText(variables: readonly SecretVariable[]): string {
  return variables.map(({ name, secret, value, around: [before = "", after = ""] = [] }) => {
    const text = textOf(value);
    if (text !== undefined && !/[\0\r\n]/.test(text)) return `${name}=${before}${text}${after}\n`;
    return fail("TRUST_SECRET_INVALID", {
      what: `Cannot set variable "${name}" to the value of secret "${secret}"`,
      why: dottedVariable.test(name)
        ? "The name is not that of a shell variable, and the value is not one line of text"
        : "The container has a user namespace, and the value is not one line of text",
      fix: `Mount the secret as a file, or give the variable ${inheritableVariableText}`,
    });
  }).join("");
}

/** Returns a secret's value for a command. Throws `TRUST_SECRET_INVALID` if no argument can hold the value. */
export function argumentTextOf(secret: string, value: Uint8Array): string {
  const text = variableTextOf("", value);
  return typeof text === "string" ? text : fail("TRUST_SECRET_INVALID", {
    what: `Cannot put secret "${secret}" into a command`,
    why: `An argument cannot hold the value, because ${text.why}`,
    fix: `Name the secret in "secrets": the program then gets the path of a file`,
  });
}

/** Returns a secret's value for the environment of a script, or the reason why no variable can hold the value. */
export function variableTextOf(name: string, value: Uint8Array): string | { readonly why: string } {
  if (name.length + 1 + value.length > variableBytesMax) return { why: "it exceeds 128 KiB" };
  const text = textOf(value);
  return text === undefined || text.includes("\0") ? { why: "it is not UTF-8 text" } : text;
}

function textOf(value: Uint8Array): string | undefined {
  try {
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(value);
  } catch {
    return undefined;
  }
}

/** Whether the text has a character that makes some systemd releases drop a variable. Tabs and line feeds are safe. */
function hasUnsafeCharacter(text: string): boolean {
  return /(?![\t\n\x80-\x9f])\p{Cc}|\p{Noncharacter_Code_Point}/u.test(text);
}
