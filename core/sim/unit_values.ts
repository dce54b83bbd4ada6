/**
 * How systemd parses the values of directives other than commands (`load-fragment.c`). The lab scenario
 * `special_characters` checks the same rules with systemd 252 and 257.
 */
import type { MemoryDisk } from "./memory_disk.ts";

/** Splits `After=` and the other dependencies, which keep their backslashes. */
export function splitUnitNames(value: string): string[] {
  return value.split(/\s+/).filter(Boolean);
}

/** Splits a list in which quotes group, and a backslash protects the next character. It has no C escapes. */
export function splitWords(value: string): string[] {
  const words = value.match(/(?:\\.|"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|[^ \t"'\\])+/gs) ?? [];
  return words.map((word) =>
    word.replaceAll(
      /\\(.)|"((?:\\.|[^"\\])*)"|'((?:\\.|[^'\\])*)'/gs,
      (_, escaped, double, single) => escaped ?? withoutBackslashes(double ?? single),
    )
  );
}

/** Splits `RequiresMountsFor=`, or `BindPaths=` without destinations. */
export function splitPaths(value: string): string[] {
  return splitWords(value).map(parsePath);
}

/** Reads `WorkingDirectory=` or `Where=`, which have specifiers but no quotes. */
export function parsePath(value: string): string {
  return value.replace(/^%t/, "/run").replaceAll("%%", "%").replace(/(?<=.)\/+$/, "");
}

/** Returns the files that an `EnvironmentFile=` names. The value is a pattern for glob(3), without the `-` prefix. */
export function matchFiles(disk: MemoryDisk, value: string): string[] {
  let found = [""];
  for (const part of parsePath(value).split("/").filter(Boolean)) {
    const pattern = patternOf(part);
    found = found.flatMap((above) =>
      disk.find(above || "/")?.kind === "directory"
        ? disk.list(above || "/").filter((name) => pattern.test(name))
          .map((name) => `${above}/${name}`)
        : []
    );
  }
  return found.sort();
}

/** Whether systemd loads a unit with this executable (`string_is_safe`). */
export function isValidExecutable(path: string): boolean {
  // deno-lint-ignore no-control-regex -- systemd rejects control characters
  return !/["'\\\x00-\x1f\x7f]/.test(path);
}

function patternOf(part: string): RegExp {
  const source = part.replaceAll(/\\(.)|\[([^\]]+)\]|./gsu, (all, escaped, set) => {
    if (set !== undefined) return `[${set.replace(/^!/, "^").replaceAll("\\", "\\\\")}]`;
    return all === "*" ? ".*" : all === "?" ? "." : RegExp.escape(escaped ?? all);
  });
  return new RegExp(`^${source}$`, "su");
}

function withoutBackslashes(text: string): string {
  return text.replaceAll(/\\(.)/gs, "$1");
}
