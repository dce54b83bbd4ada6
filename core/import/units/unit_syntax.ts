/** The line syntax of unit files: sections, assignments, comments and continuation lines. */
import { type Comment, SourceText, YamlScalar } from "../../yaml/mod.ts";
import type { CommentedFile } from "../draft/mod.ts";

/** One assignment in a unit file, such as `Image=nginx`. */
export interface Setting {
  readonly section: string;
  readonly key: string;
  readonly value: string;
  /** The source position. */
  readonly at: YamlScalar;
}

export interface ParsedFile extends CommentedFile {
  readonly settings: readonly Setting[];
  /** The lines that are neither a comment, nor a section header, nor an assignment in a section. */
  readonly invalidLines: readonly YamlScalar[];
  /** The start of the file, as the position of notes about the whole file. */
  readonly start: YamlScalar;
}

/**
 * The program that reads a file. The two differ in continuation lines: systemd joins them with a space and ends at an
 * empty line, whereas podman's generator joins the trimmed lines directly and skips empty lines.
 */
export type Dialect = "systemd" | "quadlet";

export function parseUnit(text: string, file: string, dialect: Dialect): ParsedFile {
  const source = new SourceText(file, text);
  const settings: Setting[] = [];
  const invalidLines: YamlScalar[] = [];
  const comments: Comment[] = [];
  let section: string | undefined;
  for (const { line, start, end, isCut } of logicalLines(text, dialect, comments)) {
    const header = /^\[([^[\]]+)\]$/.exec(line);
    const equals = line.indexOf("=");
    const value = line.slice(equals + 1).trim();
    const at = new YamlScalar(value, source, start, end);
    if (header) section = header[1];
    else if (section === undefined || equals < 1 || isCut) invalidLines.push(at);
    else settings.push({ section, key: line.slice(0, equals).trim(), value, at });
  }
  return { file, text, comments, settings, invalidLines, start: new YamlScalar("", source, 0, 0) };
}

interface LogicalLine {
  readonly line: string;
  readonly start: number;
  readonly end: number;
  /** Whether the generator discards the line, because only empty lines and comments follow its backslash. */
  readonly isCut?: boolean;
}

/** Joins continuation lines, and appends the comments to `comments`. */
function* logicalLines(text: string, dialect: Dialect, comments: Comment[]): Iterable<LogicalLine> {
  const lines = text.replace(/\n$/, "").split("\n");
  let pending = "";
  let start = 0;
  let end = -1;
  for (const [index, written] of lines.entries()) {
    if (pending === "") start = end + 1;
    end += written.length + 1;
    const trimmed = written.trim();
    if (/^[#;]/.test(trimmed)) {
      const comment = { line: index + 1, text: trimmed.replace(/^[#;]+\s*/, ""), isAlone: true };
      if (pending === "") comments.push(comment);
      continue;
    }
    if (trimmed === "" && (pending === "" || dialect === "quadlet")) continue;
    const part = dialect === "quadlet" ? trimmed : written;
    const isContinued = dialect === "quadlet" ? part.endsWith("\\") : endsWithEscape(part);
    pending += !isContinued ? part : part.slice(0, -1) + (dialect === "quadlet" ? "" : " ");
    if (isContinued && index < lines.length - 1) continue;
    if (pending.trim() !== "") yield { line: pending.trim(), start, end };
    pending = "";
  }
  if (pending !== "") yield { line: pending.trim(), start, end, isCut: dialect === "quadlet" };
}

/** Whether a line ends with a backslash that is not itself escaped. */
function endsWithEscape(line: string): boolean {
  let count = 0;
  while (line[line.length - 1 - count] === "\\") count++;
  return count % 2 === 1;
}
