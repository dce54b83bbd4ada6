/**
 * Escaping for the systemd files that the core writes, with one function for each syntax. The plugins have the same rules in
 * `plugins-wasm/_shared/unit_syntax.ts`.
 */

/** For directives without quoting, such as `ConditionPathExists=`. */
export function escapeSpecifiers(text: string): string {
  return text.replaceAll("%", "%%");
}

/** Quotes a word of a unit file, in which `%` begins a specifier (systemd.syntax(7)). */
export function quoteUnitWord(text: string): string {
  const escaped = escapeSpecifiers(text);
  if (/^[\w@:/.,=+%$-]+$/.test(escaped)) return escaped;
  const inner = escaped.replace(/[\\"]/g, "\\$&").replace(
    // deno-lint-ignore no-control-regex -- control characters must be escaped
    /[\x00-\x1f\x7f]/g,
    (character) => `\\x${character.charCodeAt(0).toString(16).padStart(2, "0")}`,
  );
  return `"${inner}"`;
}

/** Quotes an argument of `ExecStart`, in which `$` also starts a variable (systemd.service(5)). */
export function quoteUnitArgument(text: string): string {
  return quoteUnitWord(text.replaceAll("$", "$$$$"));
}

/**
 * Formats a command with any executable. systemd rejects an executable with a quote, a backslash or a control character,
 * and does not unescape `$` there, so such a program is started by a launcher. `env` would take a path with `=` for a variable.
 */
export function unitCommandLine(argv: readonly string[]): string {
  const launcher = !/["'\\$\p{Cc}]/u.test(argv[0])
    ? []
    : argv[0].includes("=")
    ? ["/bin/sh", "-c", 'exec "$0" "$@"']
    : ["/usr/bin/env"];
  return [...launcher, ...argv].map(quoteUnitArgument).join(" ");
}

/** Quotes the path of a tmpfiles.d(5) line whose type takes a glob pattern. */
export function quoteTmpfilesPath(path: string): string {
  return quoteUnitWord(path.replaceAll(/[\\*?[{]/g, "\\$&"));
}
