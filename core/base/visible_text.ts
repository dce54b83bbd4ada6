/**
 * Characters that a terminal interprets instead of displaying: control characters other than tab and newline, and
 * bidirectional text controls.
 */
const controlChars =
  // deno-lint-ignore no-control-regex -- the pattern exists to match control characters
  /[\x00-\x08\x0b-\x1f\x7f-\x9f\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069]/g;

/** Escapes terminal control characters: ESC becomes the four characters `\x1b`. */
export function visibleText(text: string): string {
  return text.replaceAll(controlChars, escapeCharacter);
}

/** Joins a text into one line and escapes terminal control characters. */
export function visibleLine(text: string): string {
  return visibleText(text.replaceAll(/\s*[\r\n\u2028\u2029]\s*/g, " "));
}

function escapeCharacter(character: string): string {
  const code = character.charCodeAt(0);
  return code < 0x100
    ? `\\x${code.toString(16).padStart(2, "0")}`
    : `\\u${code.toString(16).padStart(4, "0")}`;
}
