/** A variable assignment in a file such as `.env`. */
export interface Assignment {
  readonly name: string;
  /** The unquoted value. Absent if the line has only a name. */
  readonly value?: string;
  /** Whether variables in the value are interpolated, which single quotes prevent. */
  readonly isInterpolated: boolean;
  /** Whether the value has no quotes, comments or variables, so that every env-file parser reads it the same way. */
  readonly isPlain: boolean;
  readonly line: number;
}

const assignment =
  /^[ \t]*(?:export[ \t]+)?([\w.-]+)[ \t]*(?:[=:][ \t]*(?:"((?:[^"\\]|\\[^])*)"|'([^']*)'|([^\n]*)))?[ \t]*(?:#.*)?$/gm;

/** Parses an env file as compose does, with quotes, comments and `export`. */
export function readDotenv(text: string): readonly Assignment[] {
  const found: Assignment[] = [];
  for (const match of text.matchAll(assignment)) {
    const [whole, name, double, single, bare] = match;
    const line = text.slice(0, match.index).split("\n").length;
    const value = double?.replaceAll(/\\([^])/g, (_, each) => escapes[each] ?? each) ?? single ??
      bare?.replace(/(^|[ \t])#.*$/, "").trim();
    found.push({
      name,
      line,
      isInterpolated: single === undefined,
      isPlain: value !== undefined && whole === `${name}=${value}` && !value.includes("$"),
      ...(value !== undefined && { value }),
    });
  }
  return found;
}

const escapes: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t", "\n": "" };
