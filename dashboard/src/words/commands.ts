import { shellQuote } from "../../../core/base/mod.ts";

/** Returns a `khutulun` command line, quoted for a shell. */
export function command(...words: readonly string[]): string {
  return ["khutulun", ...words].map(shellQuote).join(" ");
}
