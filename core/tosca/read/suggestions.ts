import { nearest } from "../../base/mod.ts";
import { stringOf, type YamlNode } from "../../yaml/mod.ts";

/**
 * A machine-applicable fix: replacing the problem's range with `text` solves the problem and changes nothing else.
 * `sentence` describes the fix to the user.
 */
export interface Suggestion {
  /** The replacement as YAML source, quoted if necessary. */
  readonly text: string;
  readonly sentence: string;
  /** The misspelt word, if any. The replacement is automatic only if the problem's range is exactly this word. */
  readonly word?: string;
}

/** The fix for a problem: written advice, or a suggestion with replacement text. */
export type Fix = string | Suggestion;

/** Suggests a value given as YAML source, such as `true`, `"0644"` or `{ $text: [ 80 ] }`. */
export function suggestText(text: string): Suggestion {
  return { text, sentence: `Write ${text}` };
}

/** Suggests a name, quoted if YAML requires quotes. */
export function suggestName(name: string): Suggestion {
  return { text: nameText(name), sentence: `Write "${name}"` };
}

/** Suggests the name that is most similar to a misspelt word. Returns `undefined` if no name is similar enough. */
export function suggestNearest(word: string, names: Iterable<string>): Suggestion | undefined {
  const near = nearest(word, names);
  return near === undefined ? undefined : suggestCorrection(word, near);
}

/** Suggests `name` as the correction of the misspelt `word`. */
export function suggestCorrection(word: string, name: string): Suggestion {
  return { text: nameText(name), sentence: `Did you mean "${name}"?`, word };
}

/**
 * Returns the advice text of a fix. For an aliased value, advises replacing the alias, because the anchored value is
 * shared.
 */
export function sentenceFor({ alias }: YamlNode, fix: Fix): string {
  if (typeof fix === "string") return fix;
  return alias ? `Write ${fix.text} in place of "*${alias.name}"` : fix.sentence;
}

/** Returns the text that can automatically replace a YAML node to apply a fix, if any. */
export function replacementFor(node: YamlNode, fix: Fix | undefined): string | undefined {
  if (typeof fix !== "object" || node.alias) return undefined;
  if (fix.word !== undefined && stringOf(node) !== fix.word) return undefined;
  // Keep the quotes: only a quoted key may be followed by its value without a space after the colon.
  const isQuoted = /["']/.test(node.source.text[node.start]);
  return isQuoted && isPlainName(fix.text) ? JSON.stringify(fix.text) : fix.text;
}

/** Suggests quoting a number or boolean, preserving its exact spelling, such as `0644` or `1.10`. */
export function suggestString(node: YamlNode | undefined): Suggestion | undefined {
  if (node?.kind !== "scalar" || node.value === null || typeof node.value === "string") {
    return undefined;
  }
  const text = node.source.text.slice(node.start, node.end).trim();
  return /^\S+$/.test(text) ? suggestText(JSON.stringify(text)) : undefined;
}

/** Suggests `true` or `false` for a synonym such as `yes` or `off`. */
export function suggestBoolean(word: unknown): Suggestion | undefined {
  if (typeof word !== "string") return undefined;
  if (/^(true|yes|on)$/i.test(word)) return suggestText("true");
  return /^(false|no|off)$/i.test(word) ? suggestText("false") : undefined;
}

function nameText(name: string): string {
  return isPlainName(name) ? name : JSON.stringify(name);
}

/** Whether YAML reads a name as a string without quotes, in both block and flow context. */
function isPlainName(name: string): boolean {
  return /^[A-Za-z_$][\w.$-]*(:[\w.$-]+)*$/.test(name) && !/^(true|false|null)$/i.test(name);
}
