/** Finds the files that were added since a commit, and determines their language for the linters. */
import { lstatSync, readFileSync } from "node:fs";

/** `javascript` covers only the plugins and their kits, with the type declarations. `deno lint` finds all other JavaScript. */
export type Language = "shell" | "python" | "assemblyscript" | "javascript";

/**
 * Returns the files of a language that were added since the commit `base`, sorted and relative to `root`. Untracked files
 * count as added, unless Git ignores them. Renamed files do not count.
 */
export function newFiles(root: string, base: string, language: Language): string[] {
  const paths = [
    ...gitPaths(
      root,
      "diff",
      "--find-renames",
      "-l0",
      "--diff-filter=A",
      "--name-only",
      "-z",
      base,
      "--",
    ),
    ...gitPaths(root, "ls-files", "--others", "--exclude-standard", "-z"),
  ];
  return paths.filter((path) =>
    lstatSync(`${root}/${path}`).isFile() &&
    languageOf(path, readFileSync(`${root}/${path}`, "utf8")) === language
  ).sort();
}

/** Returns a file's language according to its path or its shebang, or `undefined` for all other files. */
export function languageOf(path: string, text: string): Language | undefined {
  const [, program = ""] = text.match(/^#! *(?:\S*\/env +(?:-\S+ +|\w+=\S* +)*)?(?:\S*\/)?(\S+)/) ??
    [];
  if (path.endsWith(".py") || /^python[\d.]*$/.test(program)) return "python";
  if (/\.(?:ba)?sh$/.test(path) || /^(?:ba|da|k)?sh$/.test(program)) return "shell";
  if (/^(?:plugins-wasm|plugin-pdk\/assemblyscript)\/.*\.ts$/.test(path)) return "assemblyscript";
  return /^(?:plugins-wasm|plugin-pdk)\/.*\.[cm]?[jt]s$/.test(path) ? "javascript" : undefined;
}

function gitPaths(root: string, ...args: string[]): string[] {
  const { success, stdout, stderr } = new Deno.Command("git", { args, cwd: root }).outputSync();
  const decoder = new TextDecoder();
  if (success) return decoder.decode(stdout).split("\0").filter((path) => path !== "");
  throw new Error(
    `Cannot list the new files: ${decoder.decode(stderr).trim()}. ` +
      'The check needs the Git history. In a shallow clone, run "git fetch --unshallow"',
  );
}
