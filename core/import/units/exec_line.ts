import { unitWords } from "./words.ts";

/** A parsed `Exec…=` command line. */
export interface ExecLine {
  readonly words: readonly string[];
  /** The special prefix characters: `-`, `@`, `:`, `+`, `!`. */
  readonly prefix: string;
}

/**
 * Parses `ExecStart=`. A command with variables is wrapped in `sh -c`, which expands and splits them as systemd does.
 */
export function execLine(text: string): ExecLine {
  const [, prefix, rest] = /^([-@:+!|]*)\s*([^]*)$/.exec(text)!;
  const all = unitWords(rest);
  const words = prefix.includes("@") ? [all[0], ...all.slice(2)] : all;
  const isFixed = prefix.includes(":") || !words.some((word) => /(^|[^$])\$[{A-Za-z_]/.test(word));
  if (isFixed) return { prefix, words: words.map((word) => word.replaceAll("$$", "$")) };
  return { prefix, words: ["sh", "-c", `exec ${words.map(shellWord).join(" ")}`] };
}

function shellWord(word: string): string {
  if (/^\$[A-Za-z_]\w*$/.test(word)) return word;
  if (/^[\w./:=@%+,-]+$/.test(word)) return word;
  const parts = word.split(/(\$\$|\$\{\w+\})/).map((part) => {
    if (part === "$$") return "\\$";
    return /^\$\{\w+\}$/.test(part) ? part : part.replaceAll(/["\\`$]/g, "\\$&");
  });
  return `"${parts.join("")}"`;
}
