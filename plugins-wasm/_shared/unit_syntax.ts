/**
 * One function for each syntax of a unit file's values, because systemd parses each group of directives differently
 * (`load-fragment.c`). The functions marked "kit" are in `plugin-pdk/assemblyscript/unit_quote.ts`.
 *
 * - `ExecStart=` and the other commands: `commandLine`, `quoteAll`
 * - `Environment=`: `quoteAssignment` (kit)
 * - `EnvironmentFile=`: `filePath`, `filePattern`; the file's lines: `variableLine`
 * - `WorkingDirectory=`, `PIDFile=`: `pathValue`
 * - `RequiresMountsFor=`: `quotedPaths` (kit)
 * - `BindPaths=`, `BindReadOnlyPaths=`: `bindPath`; `TemporaryFileSystem=`: `temporaryPath`
 * - `Where=`: `mountPath`; `What=`, `Type=` and `Options=` of a mount: `mountArgument`
 * - `After=` and the other dependencies: `unitNames` (kit)
 * - `Description=`, `User=`, `OnCalendar=`, comments: `plainValue` (kit)
 * - `Exec=`, `PodmanArgs=` and other quadlet keys: `quadletWords`, `isQuadletPlain`
 * - `systemd-run --property=`: `runProperty`, `runDependency`; `--description=`: `runDescription`
 *
 * A function with an `id` refuses a value that the directive cannot express, and blames that item. A value keeps the form
 * that earlier versions wrote if that form was correct, because a changed unit restarts its program.
 */
import { panic, plainValue, quoteArgument } from "../../plugin-pdk/assemblyscript/mod";

/** Quotes and joins the arguments of a command. */
export function quoteAll(words: string[]): string {
  return words.map<string>((word: string): string => quoteArgument(word)).join(" ");
}

/**
 * Formats a command with any executable. systemd rejects an executable with a quote, a backslash or a control character,
 * and does not unescape `$` there, so such a program is started by a launcher. `env` would take a path with `=` for a variable.
 */
export function commandLine(argv: string[]): string {
  const program = argv[0];
  if (!hasAny(program, "\"'\\$\x7f") && !hasControl(program)) return quoteAll(argv);
  const launcher = program.includes("=") ? ["/bin/sh", "-c", 'exec "$0" "$@"'] : ["/usr/bin/env"];
  return quoteAll(launcher.concat(argv));
}

/** Formats a path for a directive without quoting. A final slash, which systemd removes, protects a trailing blank. */
export function pathValue(id: string, path: string): string {
  checkPath(id, path);
  const text = escapeSpecifiers(path);
  if (text.endsWith("\\")) return `${text} `;
  return endsWithBlank(text) ? `${text}/` : text;
}

/** Formats the path of one environment file. systemd passes the value to glob(3). */
export function filePath(id: string, path: string): string {
  return filePattern(id, withBackslashes(path, "\\*?["));
}

/** Formats a pattern for environment files. A backslash is literal, unless it escapes a special character. */
export function filePattern(id: string, pattern: string): string {
  let text = "";
  for (let i = 0; i < pattern.length; i++) {
    const character = pattern.charAt(i);
    const isEscape = i + 1 < pattern.length && "\\*?[]".includes(pattern.charAt(i + 1));
    text += character != "\\" ? character : "\\" + (isEscape ? pattern.charAt(++i) : "\\");
  }
  // systemd trims the line, so a trailing blank becomes a set of one character.
  return pathValue(id, endsWithBlank(text) ? `${text.slice(0, -1)}[${text.slice(-1)}]` : text);
}

/** Formats a line of an environment file. In double quotes, systemd preserves every character, including line feeds. */
export function variableLine(id: string, name: string, value: string): string {
  checkCharacters(id, `variable "${name}"`, value);
  return `${name}="${withBackslashes(value, '\\"$`')}"\n`;
}

/** Always quotes, because a colon would otherwise separate the source from the destination. */
export function bindPath(id: string, path: string, isOptional: bool = false): string {
  checkPath(id, path);
  return listWord(isOptional ? `-${path}` : path);
}

/** systemd unescapes this value twice: to find the word, and to split it at the colon. */
export function temporaryPath(id: string, path: string, options: string): string {
  checkPath(id, path);
  return listWord(`${withBackslashes(path, "\\:")}:${options}`);
}

/** The unit's name must match the path, so `$` cannot be escaped here as in `mountArgument`. */
export function mountPath(id: string, path: string): string {
  if (path.includes("${") || path.includes("$$")) {
    panic(`${id}: systemd cannot mount on "${path}", because it would expand "\${" or "$$"`);
  }
  return pathValue(id, path);
}

/** systemd passes these values to mount(8) in a command line, and expands variables in it. */
export function mountArgument(value: string): string {
  let text = "";
  for (let i = 0; i < value.length; i++) {
    const isExpanded = value.startsWith("$$", i) || value.startsWith("${", i);
    text += isExpanded || (i == 0 && value.startsWith("$")) ? "$$" : value.charAt(i);
  }
  return plainValue(text);
}

/**
 * Quotes arguments for a quadlet. The generator drops the quotes of an empty argument and of a lone semicolon, which
 * breaks the command. The prefix `%i` protects both, and expands to nothing in a unit that is not a template instance.
 */
export function quadletWords(words: string[]): string {
  const quoted: string[] = [];
  for (let i = 0; i < words.length; i++) {
    const isLost = words[i].length == 0 || words[i] == ";";
    const word = isLost ? `%i${words[i]}` : quoteArgument(words[i]);
    quoted.push(i == words.length - 1 && endsWithUnicodeBlank(word) ? `"${word}"` : word);
  }
  return quoted.join(" ");
}

/** Whether every quadlet key reads a value unchanged. The keys differ in how they treat quotes. */
export function isQuadletPlain(value: string): bool {
  return quadletWords([value]) == value && plainValue(value) == value && !hasAny(value, ";#");
}

/** Converts a directive to an option of systemd-run, which has the same syntax without specifiers. */
export function runProperty(line: string): string {
  const text = line.endsWith("\\ ") ? line.slice(0, -1) : line;
  return `--property=${text.split("%%").join("%")}`;
}

/** Unlike a unit file, systemd-run removes the backslashes from the unit name of a dependency. */
export function runDependency(key: string, unit: string): string {
  return `--property=${key}=${withBackslashes(unit, "\\")}`;
}

/** systemd writes the description to a transient unit's file unescaped, so a line break would start another directive. */
export function runDescription(text: string): string {
  return `--description=${plainValue(text).split("%%").join("%")}`;
}

/** Refuses a finished unit or quadlet with a character that systemd or the generator cannot pass on. */
export function checkUnit(id: string, text: string): void {
  const isQuadlet = text.includes("\n[Container]\n");
  const lines = text.split("\n");
  for (let i = 0; i < lines.length; i++) {
    if (lines[i].startsWith("Description=")) checkCharacters(id, "its name", lines[i]);
    if (!lines[i].startsWith("Exec") && !lines[i].startsWith("PodmanArgs=")) continue;
    // Quoting has already turned NUL into an escape.
    checkCharacters(id, "a command", lines[i].split("\\\\").join(" ").split("\\x00").join("\0"));
    if (isQuadlet && lines[i].includes("\u0080")) {
      panic(`${id}: a command has the character U+0080, which podman's generator corrupts`);
    }
  }
}

/** systemd accepts neither NUL nor the noncharacters of Unicode. */
function checkCharacters(id: string, what: string, text: string): void {
  for (let i = 0; i < text.length; i++) {
    const code = text.codePointAt(i);
    if (code != 0 && (code < 0xfdd0 || code > 0xfdef) && (code & 0xfffe) != 0xfffe) continue;
    const name = code.toString(16).toUpperCase().padStart(4, "0");
    panic(`${id}: ${what} has the character U+${name}, which systemd cannot pass on`);
  }
}

/** Most directives would only log a warning for such a path, and the program would start without it. */
function checkPath(id: string, path: string): void {
  checkCharacters(id, "a path", path);
  const why = !path.startsWith("/")
    ? "is not absolute"
    : `${path}/`.includes("/../")
    ? 'contains ".."'
    : hasAny(path, "\n\r")
    ? "contains a line break"
    : "";
  if (why.length == 0) return;
  panic(`${id}: systemd cannot use the path "${path}", which ${why}`);
}

/** Quotes a word for the lists that have no C escapes. */
function listWord(text: string): string {
  return `"${escapeSpecifiers(withBackslashes(text, '\\"'))}"`;
}

function escapeSpecifiers(text: string): string {
  return text.split("%").join("%%");
}

/** Puts a backslash before each of the characters. The backslash must be the first of them. */
function withBackslashes(text: string, characters: string): string {
  let escaped = text;
  for (let i = 0; i < characters.length; i++) {
    escaped = escaped.split(characters.charAt(i)).join("\\" + characters.charAt(i));
  }
  return escaped;
}

function endsWithBlank(text: string): bool {
  return text.endsWith(" ") || text.endsWith("\t");
}

/** The quadlet generator trims these characters from the end of a line (`unicode.IsSpace` of Go). */
function endsWithUnicodeBlank(text: string): bool {
  const code = text.charCodeAt(text.length - 1);
  return (code >= 0x2000 && code <= 0x200a) ||
    [0x85, 0xa0, 0x1680, 0x2028, 0x2029, 0x202f, 0x205f, 0x3000].includes(code);
}

function hasAny(text: string, characters: string): bool {
  for (let i = 0; i < characters.length; i++) if (text.includes(characters.charAt(i))) return true;
  return false;
}

function hasControl(text: string): bool {
  for (let i = 0; i < text.length; i++) if (text.charCodeAt(i) < 0x20) return true;
  return false;
}
