import type { YamlScalar } from "../../../yaml/mod.ts";
import type { Diagnostics } from "./diagnostics.ts";
import { joinScalars, scalarText, sliceScalar } from "./scalars.ts";

const fix = 'Write the command as a list, such as ["sh", "-c", "…"]';

/**
 * Splits a command into words as Compose does. No shell is involved: backquotes and `$(…)` only keep their text in one
 * word, `\n` and `\t` are escapes, and an unquoted operator such as `;` or `>` ends the command.
 */
export function splitCommand(command: YamlScalar, diagnostics: Diagnostics): YamlScalar[] {
  const text = scalarText(command);
  const words: YamlScalar[] = [];
  let parts: (YamlScalar | string)[] = [];
  /** The character that closes the current quote or substitution. */
  let closer = "";
  let isQuoted = false;
  let isValid = true;
  let start = 0;
  /** Adds the text before `at` to the word, and skips the character at `at`. */
  const take = (at: number): void => {
    parts.push(sliceScalar(command, start, at));
    start = at + 1;
  };
  const endWord = (at: number, isOperator = false): void => {
    take(at);
    const word = joinScalars(parts, command);
    const isDescriptor = isOperator && text[at] === ">" && /^\d+$/.test(scalarText(word));
    if ((isQuoted || word.value !== "") && !isDescriptor) words.push(word);
    [parts, isQuoted] = [[], false];
  };
  for (let at = 0; at < text.length; at++) {
    const character = text[at];
    if (character === "\\" && closer !== "'") {
      if (closer !== "`" && closer !== ")") take(at);
      if (++at === text.length) isValid = false;
      else if (start === at && "nt".includes(text[at])) {
        parts.push(text[at] === "n" ? "\n" : "\t");
        start++;
      }
    } else if (closer !== "") {
      if (character === "(" && closer === ")") isValid = false;
      if (character !== closer) continue;
      if (closer === '"' || closer === "'") take(at);
      closer = "";
    } else if (character === '"' || character === "'") {
      take(at);
      [closer, isQuoted] = [character, true];
    } else if (character === "`") closer = "`";
    else if (character === "(" && text[at - 1] === "$") closer = ")";
    else if (character === "(" || character === ")") isValid = false;
    else if (" \t\r\n".includes(character)) endWord(at);
    else if (isValid && ";&|<>".includes(character)) {
      endWord(at, true);
      const what = `The command ends at "${character}", because Compose does not run it in a shell`;
      diagnostics.warn("truncated-command", { at: command, what, fix });
      return words;
    }
  }
  endWord(text.length);
  if (!isValid || closer !== "") {
    const what = "The command has an unclosed quote, an unquoted parenthesis or a final backslash";
    diagnostics.reject("invalid-value", { at: command, what, fix });
  }
  return words;
}
