/** Quoting and escaping for systemd unit files (systemd.syntax(7), systemd.service(5)). */

/** Quotes one `ExecStart` argument, and escapes `%` specifiers and `$` variables. */
export function quoteArgument(word: string): string {
  return quoteWord(doubled(doubled(word, "%"), "$"));
}

/** Quotes one `Environment` assignment, and escapes `%` specifiers. */
export function quoteAssignment(name: string, value: string): string {
  return quoteWord(doubled(`${name}=${value}`, "%"));
}

/** Quotes paths for `RequiresMountsFor`, and escapes `%` specifiers. That directive has no C escapes. */
export function quotedPaths(paths: string[]): string {
  const words: string[] = [];
  for (let i = 0; i < paths.length; i++) words.push(quoted(doubled(paths[i], "%"), false));
  return words.join(" ");
}

/**
 * Formats the value of a directive that does not support quoting. Control characters, including line breaks, become
 * spaces. A trailing backslash gets a space after it, because it would otherwise continue the line.
 */
export function plainValue(text: string): string {
  const line = doubled(replaceControls(text), "%");
  return line.endsWith("\\") ? `${line} ` : line;
}

/** Keeps only valid unit names. An invalid name could change the meaning of the unit file. */
export function unitNames(names: string[]): string[] {
  const good: string[] = [];
  for (let i = 0; i < names.length; i++) if (isUnitName(names[i])) good.push(names[i]);
  return good;
}

/** A unit name has letters, digits and `:-_.\@`, and ends with a type suffix (systemd.unit(5)). */
function isUnitName(name: string): bool {
  for (let i = 0; i < name.length; i++) {
    const code = name.charCodeAt(i);
    const isAlphanumeric = (code >= 0x30 && code <= 0x39) || (code >= 0x41 && code <= 0x5a) ||
      (code >= 0x61 && code <= 0x7a);
    if (!isAlphanumeric && !":-_.\\@".includes(name.charAt(i))) return false;
  }
  const dot = name.lastIndexOf(".");
  return dot > 0 && dot < name.length - 1 && !name.endsWith("\\");
}

function replaceControls(text: string): string {
  let result = "";
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    result += code < 0x20 || code == 0x7f ? " " : text.charAt(i);
  }
  return result;
}

function doubled(text: string, character: string): string {
  return text.split(character).join(character + character);
}

/** Quotes and escapes a word if necessary. */
export function quoteWord(word: string): string {
  return quoted(word, true);
}

function quoted(word: string, hasCEscapes: bool): string {
  if (isPlain(word)) return word;
  const parts: string[] = ['"'];
  for (let i = 0; i < word.length; i++) {
    const code = word.charCodeAt(i);
    const isRaw = !hasCEscapes && (code == 0x09 || code == 0x7f);
    parts.push(isRaw ? word.charAt(i) : escaped(code));
  }
  parts.push('"');
  return parts.join("");
}

function escaped(code: i32): string {
  if (code == 0x22) return '\\"';
  if (code == 0x5c) return "\\\\";
  if (code == 0x0a) return "\\n";
  if (code == 0x09) return "\\t";
  if (code < 0x20 || code == 0x7f) return "\\x" + code.toString(16).padStart(2, "0");
  return String.fromCharCode(code);
}

/** Whether a word needs no quotes: no spaces, quotes, backslashes or control characters; not a lone `;`. */
function isPlain(word: string): bool {
  if (word.length == 0 || word == ";") return false;
  for (let i = 0; i < word.length; i++) {
    const code = word.charCodeAt(i);
    if (code <= 0x20 || code == 0x22 || code == 0x27 || code == 0x5c || code == 0x7f) return false;
  }
  return true;
}
