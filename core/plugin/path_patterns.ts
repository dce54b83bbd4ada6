import type { ContractVersion, HostPaths } from "./contract.ts";

/** The host directories that a pattern may start with, such as `{data}`. */
const variables = ["units", "data", "runtime", "logs"] as const;
/** The directory variables that contract 2 adds. */
const addedVariables = ["quadlets", "kept"] as const;

/** A matched path, split at the pattern's first wildcard. */
export interface PathMatch {
  /** The literal prefix from the manifest, which may contain symbolic links. */
  readonly fixed: string;
  /** The path segments after the prefix, which must not be symbolic links. */
  readonly rest: readonly string[];
}

/**
 * Matches paths against a manifest's patterns, for one host and the items of one call.
 *
 * `*` matches any characters within a segment, and `**` matches one or more segments. A leading `{units}`, `{data}`,
 * `{runtime}`, `{logs}`, `{quadlets}` or `{kept}` is that directory of the host. `{name}` matches the name of any of
 * the items.
 */
export class PathPatterns {
  readonly #patterns: readonly string[];
  readonly #compile: (pattern: string) => Compiled;
  /** Patterns are compiled lazily, because most plugin calls access at most one file. */
  readonly #compiled: Compiled[] = [];

  constructor(patterns: readonly string[], paths: HostPaths, names: readonly string[]) {
    this.#patterns = patterns;
    this.#compile = (pattern) => compile(pattern, paths, names);
  }

  /** Returns the match, or `undefined` if no pattern matches or the path is not absolute and normalized. */
  match(path: string): PathMatch | undefined {
    if (!isPlainPath(path)) return undefined;
    const segments = path.slice(1).split("/");
    for (const [at, pattern] of this.#patterns.entries()) {
      const { fixed, free } = this.#compiled[at] ??= this.#compile(pattern);
      if (!fixed.every((segment, index) => segments[index] === segment)) continue;
      const rest = segments.slice(fixed.length);
      const isMatch = free === undefined ? rest.length === 0 : free().test(rest.join("/"));
      if (isMatch) return { fixed: `/${fixed.join("/")}`, rest };
    }
    return undefined;
  }
}

/** Whether a path is absolute and normalized, with no empty, `.` or `..` segments. */
export function isPlainPath(path: string): boolean {
  if (!path.startsWith("/") || path.length > 4096 || path.includes("\0")) return false;
  return path.slice(1).split("/").every((each) => each !== "" && each !== "." && each !== "..");
}

/** Validates a path pattern. Returns the error, or `undefined` if the pattern is valid. */
export function patternProblem(pattern: string, contract: ContractVersion): string | undefined {
  const known: readonly string[] = contract === 1 ? variables : [...variables, ...addedVariables];
  const [first, ...others] = pattern.split("/");
  const variable = first.match(/^\{(\w+)\}$/)?.[1];
  if (first !== "" && !known.includes(variable ?? "")) {
    return `must begin with "/" or one of ${known.map((each) => `{${each}}`).join(", ")}`;
  }
  for (const segment of others) {
    if (segment === "" || segment === "." || segment === "..") {
      return `must have no empty, "." or ".." segments`;
    }
    if (segment.replaceAll("{name}", "").match(/[{}]/)) {
      return `may use only the variable {name} after the first segment`;
    }
    if (segment.includes("**") && segment !== "**") return `must use "**" only as a whole segment`;
  }
  return undefined;
}

interface Compiled {
  readonly fixed: readonly string[];
  /** Lazily compiles the regular expression for the part of the path after the literal prefix. */
  readonly free: (() => RegExp) | undefined;
}

function compile(pattern: string, paths: HostPaths, names: readonly string[]): Compiled {
  const [first, ...others] = pattern.split("/");
  const start = first === "" ? "/" : paths[first.slice(1, -1) as keyof HostPaths];
  // The directory is not available for this host or these items, so the pattern matches no path.
  if (typeof start !== "string") return { fixed: [""], free: undefined };
  const segments = [...start.split("/").filter(Boolean), ...others];
  const at = segments.findIndex((each) => /\*|\{name\}/.test(each));
  if (at < 0) return { fixed: segments, free: undefined };
  let free: RegExp | undefined;
  return {
    fixed: segments.slice(0, at),
    free: () => free ??= freePart(segments.slice(at), names),
  };
}

function freePart(segments: readonly string[], names: readonly string[]): RegExp {
  const name = names.length === 0 ? "(?!)" : `(?:${names.map(escape).join("|")})`;
  const parts = segments.map((segment) =>
    segment === "**"
      ? ".+"
      : segment.split("{name}").map((part) => part.split("*").map(escape).join("[^/]*")).join(name)
  );
  return new RegExp(`^${parts.join("/")}$`, "s");
}

function escape(text: string): string {
  return text.replaceAll(/[\\^$.*+?()[\]{}|/-]/g, "\\$&");
}
