/** Detects whether the settings of a program follow a directory to another path. */
import type { Json } from "../../base/mod.ts";

/** Returns the words of a value that contain a slash. Each word starts with the keys that lead to it, without list indexes. */
export function pathWordsIn(value: Json, keys = ""): string[] {
  if (typeof value === "string") {
    return value.split(/\s+/).filter((word) => word.includes("/")).map((word) => `${keys} ${word}`);
  }
  if (Array.isArray(value)) return value.flatMap((each) => pathWordsIn(each, keys));
  if (value === null || typeof value !== "object") return [];
  return Object.entries(value).flatMap(([key, each]) => pathWordsIn(each, `${keys}.${key}`));
}

/** Whether a setting that names the path is unchanged. */
export function keepsPath(
  before: readonly string[],
  after: readonly string[],
  path: string,
): boolean {
  return wordsWith(before, path).some((word) => after.includes(word));
}

/** Whether the settings name the path `from`, and have `to` in each of those places afterwards. */
export function rewritesPath(
  before: readonly string[],
  after: readonly string[],
  from: string,
  to: string,
): boolean {
  const words = wordsWith(before, from);
  return words.length > 0 && !keepsPath(before, after, from) &&
    words.every((word) => after.includes(word.replaceAll(patternOf(from), () => to)));
}

function wordsWith(words: readonly string[], path: string): string[] {
  const pattern = patternOf(path);
  return words.filter((word) => word.search(pattern) >= 0);
}

/** Matches the path, and the start of a path below it. Slashes may precede it, as in `sqlite:////data/db`. */
function patternOf(path: string): RegExp {
  return new RegExp(`(?<![\\w.-])${RegExp.escape(path)}(?![\\w.-])`, "g");
}
