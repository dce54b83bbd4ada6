/** Keeps passwords out of shell scripts. The analysis is conservative: a script that is in doubt is not rewritten. */
import type { YamlNode } from "../../yaml/mod.ts";
import { literal } from "../draft/mod.ts";
import { whyNoSecretValue } from "./environment.ts";
import type { VariableUse } from "./load/mod.ts";
import type { ServiceImport } from "./service_import.ts";
import { entriesOf, get, ignore, peek } from "./tree.ts";
import { notePossiblePasswords } from "./unconverted.ts";
import { valueOf } from "./variable_uses.ts";

/** Matches syntax with its own quoting rules: substitutions, here-documents, arithmetic, `[[` and `${A:-…}`. */
const nestedSyntax = /`|\$[([]|<<|\(\(|\[\[|\$\{(?!\w+\})/;
/** Matches commands that run other code in the same shell, and can therefore change any variable. */
const runsOtherCode = /(^|[\s;&|(){}])(\.|source|eval|trap|alias)\s/;
/** Matches commands that change a variable whose name is computed, such as `unset $NAME`. */
const changesComputedName =
  /\b(unset|read|export|readonly|local|declare|typeset|let|getopts|mapfile|readarray|printf\s+-v)\s([^;&|\n]{0,256}\s)?\w*\$/;
/** The variables that a shell sets itself. */
const shellVariable =
  /^(_|IFS|(OLD)?PWD|OPT(ARG|IND)|PS\d|PPID|E?UID|S?RANDOM|REPLY|SECONDS|LINENO|SHLVL|BASH\w*)$/;

/**
 * Replaces the passwords in a shell script with references to the container's variables that have the same values.
 * Returns `undefined` if the script has no password, or if the replacement could change its meaning.
 */
export function withoutPasswords(service: ServiceImport, node: YamlNode): string | undefined {
  const { passwords } = service.context;
  const [uses, likely] = [passwords.suspectedUsesIn(node), passwords.usesIn(node)];
  const original = peek(node) ?? "";
  if (uses.length === 0) return undefined;
  // Quotes do not hide a command or a name: `"unset" A\B` unsets AB.
  const words = original.replaceAll(/\\\n|["'\\]/g, "");
  if (nestedSyntax.test(original) || runsOtherCode.test(words) || changesComputedName.test(words)) {
    return undefined;
  }
  let script = original;
  const remaining: VariableUse[] = [];
  for (const use of uses.toReversed()) {
    const variable = variableWith(service, valueOf(use, node), words);
    const reference = variable && referenceAt(original, use, variable);
    if (reference) script = script.slice(0, use.start) + reference + script.slice(use.end);
    else if (likely.includes(use)) return undefined;
    else remaining.push(use);
  }
  if (script === original) return undefined;
  ignore(node);
  notePossiblePasswords(service.context, node, service.name, remaining);
  return literal(script);
}

/** Returns a secret variable of the container that has a value, and that the script only expands. */
function variableWith(service: ServiceImport, value: string, script: string): string | undefined {
  const { passwords, secrets } = service.context;
  return entriesOf(get(service.definition, "environment")).find(({ name, value: node }) =>
    peek(node) === value && whyNoSecretValue(name, value) === undefined &&
    passwords.secrecyOfVariable(name, node) && !shellVariable.test(name) &&
    // `--secret NAME_FILE=…` removes the variable.
    !secrets.given.has(`${name}_FILE`) &&
    // Without a dollar sign, the name may be the target of an assignment, `read`, `unset` or `for`.
    !new RegExp(`(?<![\\w$]|\\$\\{)${name}\\b`).test(script)
  )?.name;
}

/** Returns a reference that the shell expands to exactly the text of a use, or `undefined` if that text is also syntax. */
function referenceAt(
  script: string,
  { start, end }: VariableUse,
  name: string,
): string | undefined {
  const [before, value] = [script.slice(0, start), script.slice(start, end)];
  const quote = openQuote(before);
  if (quote === undefined) return undefined;
  if (quote === "'") return value.includes("'") ? undefined : `'"\${${name}}"'`;
  // After `$A` or `${`, the text is part of a variable's name.
  if (/["$`\\]/.test(value) || /\$\{?\w*$/.test(before)) return undefined;
  if (quote === '"') return `\${${name}}`;
  const isSyntax = /[\s|&;<>()'*?[\]{}~]|^#/.test(value) ||
    // The text is a keyword or the name in an assignment, or is part of `~user`, `[a-z]`, `{a,b}` or `2>&1`.
    /(^|[;&|(){\n])\s*\w*$|[~[{][^\s"'}]*$|[<>]&\s*$/.test(before) ||
    /^[<>=]/.test(script.slice(end));
  return isSyntax ? undefined : `"\${${name}}"`;
}

/**
 * Returns the quote that is open at the end of a shell text. Returns `undefined` if the text ends in a comment or with a
 * backslash, or contains `$'…'` or `$"…"`, which shells read differently.
 */
function openQuote(text: string): "" | '"' | "'" | undefined {
  let quote: "" | '"' | "'" = "";
  let startsWord = true;
  for (let at = 0; at < text.length; at++) {
    const character = text[at];
    if (character === "\\" && quote !== "'") {
      if (++at === text.length) return undefined;
      if (text[at] === "\n") continue;
    } else if (character === quote) quote = "";
    else if (quote === "" && (character === '"' || character === "'")) {
      if (text[at - 1] === "$") return undefined;
      quote = character;
    } else if (quote === "" && character === "#" && startsWord) {
      at = text.indexOf("\n", at);
      if (at < 0) return undefined;
      continue;
    }
    startsWord = /[\s;&|()<>]/.test(character);
  }
  return quote;
}
