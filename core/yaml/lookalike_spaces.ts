import type { YamlNode } from "./tree.ts";
import type { SourceText } from "./source_text.ts";
import { type Problem, problem } from "../base/mod.ts";

/**
 * Unicode spaces that YAML treats as ordinary characters. They often appear in text pasted from web pages and word
 * processors.
 */
const names: Readonly<Record<string, string>> = {
  "\u00a0": "no-break space",
  "\u2007": "figure space",
  "\u2009": "thin space",
  "\u200b": "zero-width space",
  "\u202f": "narrow no-break space",
  "\u3000": "ideographic space",
  "\ufeff": "byte order mark",
};
const odd = `[${Object.keys(names).join("")}]`;
const anywhere = new RegExp(odd);
/** Matches a look-alike space after a colon or at either end of a word, where an ASCII space was probably intended. */
const misplaced = new RegExp(`(?<=:)${odd}|^[ \\t]*${odd}|${odd}(?=:?[ \\t]*$)`, "m");

/** A Unicode space that appears where YAML needs an ASCII space. */
export interface LookalikeSpace {
  readonly start: number;
  /** The character's name in messages, such as `a no-break space (U+00A0)`. */
  readonly label: string;
}

/** Returns the first misplaced look-alike space in a range of text. */
export function findLookalikeSpace(
  text: string,
  start: number,
  end: number,
): LookalikeSpace | undefined {
  const part = text.slice(start, end);
  const found = misplaced.exec(part);
  if (!found) return undefined;
  const at = part.slice(found.index).search(anywhere);
  const letter = part[found.index + at];
  const code = letter.charCodeAt(0).toString(16).toUpperCase().padStart(4, "0");
  return { start: start + found.index + at, label: `a ${names[letter]} (U+${code})` };
}

/** Returns the first misplaced look-alike space in a plain scalar. */
export function lookalikeSpaceOf(
  { kind, source, start, end }: YamlNode,
): LookalikeSpace | undefined {
  if (kind !== "scalar" || /["'|>]/.test(source.text.charAt(start))) return undefined;
  return findLookalikeSpace(source.text, start, Math.min(end, start + scanLengthMax));
}

const scanLengthMax = 1_000;

/** Returns a problem for each map key that contains a misplaced look-alike space. */
export function lookalikeSpaceProblems(root: YamlNode): Problem[] {
  if (!anywhere.test(root.source.text)) return [];
  const problems: Problem[] = [];
  const visit = (node: YamlNode) => {
    if (node.kind === "list") return node.items.forEach(visit);
    if (node.kind !== "map") return;
    for (const { key, value } of node.entries) {
      const found = lookalikeSpaceOf(key);
      if (found) problems.push(lookalikeSpaceProblem(key.source, found));
      else visit(value);
    }
  };
  visit(root);
  return problems;
}

/** Creates the syntax problem for a misplaced look-alike space. */
export function lookalikeSpaceProblem(
  source: SourceText,
  { start, label }: LookalikeSpace,
): Problem {
  return problem("YAML_SYNTAX", {
    what: "Cannot read the YAML text",
    where: { position: source.position(start, start + 1) },
    why: `Found ${label} instead of a space; YAML treats it as text, not as whitespace`,
    fix: "Replace it with a normal space",
  });
}
