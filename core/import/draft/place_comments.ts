import { type Comment, commentsOf, type Layout, pathKey } from "../../yaml/mod.ts";
import type { Draft, TemplatePath } from "./draft.ts";
import { mergeGroup, type RawNote } from "./notes.ts";

/** An imported file whose comments are carried over to the template. */
export interface CommentedFile {
  /** The file name, as it appears in source positions. */
  readonly file: string;
  readonly text: string;
  /** The file's comments, if the file is not YAML. */
  readonly comments?: readonly Comment[];
}

const columnsMax = 90;
const besideMax = 60;

/** Matches a commented-out setting. Such comments are dropped, because the setting would be invalid in a template. */
const setting = /^(-\s*)?["']?[\w./-]+["']?\s*(:(\s|$)|=)|^-(\s|$)|^[\w./-]+:$|^[[{<]/;

export function isSetting(comment: Comment): boolean {
  return comment.isAlone && setting.test(comment.text) &&
    !/^(note|todo|fixme|see|warning|important|hint|tip)\b/i.test(comment.text);
}

/** Assigns the imported comments and the notes to the template's header and to paths within the template. */
export function placeComments(
  draft: Draft,
  files: readonly CommentedFile[],
  /** Resolves a path to its actual position in the template, or `undefined` if it does not exist. */
  find: (place: TemplatePath) => TemplatePath | undefined,
): {
  readonly head: readonly string[];
  readonly layout: ReadonlyMap<string, Layout>;
  /** The number of commented-out settings that were dropped. */
  readonly settings: number;
} {
  let count = 0;
  const head: string[] = [];
  const above = new Map<string, string[]>();
  const beside = new Map<string, string>();
  const add = (place: TemplatePath, lines: readonly string[]) => {
    const key = keyOf(place, find);
    const before = above.get(key) ?? [];
    const isDuplicate = `\n${before.join("\n")}\n`.includes(`\n${lines.join("\n")}\n`);
    if (!isDuplicate) above.set(key, [...before, ...lines]);
  };
  const addBeside = (place: TemplatePath, text: string) => {
    const key = keyOf(place, find);
    if (text.length > besideMax || beside.has(key)) add(place, [text]);
    else beside.set(key, text);
  };
  for (const { file, text, comments = commentsOf(text) } of files) {
    const origins = sorted(draft.origins.get(file) ?? new Map());
    const rows = text.split("\n");
    const top = nextLine(rows, 0);
    const settings = new Set(comments.filter(isSetting).map(({ line }) => line));
    count += settings.size;
    for (const comment of comments) {
      // Drop commented-out settings, and the comment line directly above each.
      if (settings.has(comment.line) || (comment.isAlone && settings.has(comment.line + 1))) {
        continue;
      }
      if (!/\p{L}{2}/u.test(comment.text)) continue;
      const line = comment.isAlone ? nextLine(rows, comment.line) : comment.line;
      const place = line === top && comment.isAlone ? undefined : placeOf(origins, line);
      if (place && comment.isAlone) add(place, [comment.text]);
      else if (place) addBeside(place, comment.text);
      else head.push(comment.text);
    }
  }
  const origins = new Map([...draft.origins].map(([file, lines]) => [file, sorted(lines)]));
  for (const note of draft.notes) {
    const { kind, file, line, what, fix } = mergeGroup([note]);
    // The fix may be a command, so it is not wrapped.
    const at = note.place ?? nearest(draft, note, placeOf(origins.get(file) ?? [], line));
    add(at, [...wrapped(`${kind}: ${what}`), ...(fix ? String(fix).split(/[\r\n]/) : [])]);
  }
  for (const [place, text] of draft.remarks) addBeside(place, text);
  const keys = new Set([...above.keys(), ...beside.keys()]);
  const layout = [...keys].map((key): [string, Layout] => [key, {
    above: above.get(key),
    beside: beside.get(key),
  }]);
  return { head, layout: new Map(layout), settings: count };
}

type Origins = readonly (readonly [line: number, place: TemplatePath])[];

function sorted(lines: ReadonlyMap<number, TemplatePath>): Origins {
  return [...lines].sort(([a], [b]) => a - b);
}

/** Returns the number of the next line that is not a comment, a blank line or a document marker. */
function nextLine(rows: readonly string[], line: number): number {
  for (let at = line; at < rows.length; at++) {
    if (!/^\s*(#|;|$)|^---/.test(rows[at])) return at + 1;
  }
  return line;
}

/** Returns the template path generated from a source line, or from the nearest mapped line above it. */
function placeOf(origins: Origins, line: number): TemplatePath | undefined {
  let low = 0;
  let high = origins.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (origins[middle][0] <= line) low = middle + 1;
    else high = middle;
  }
  return origins[low - 1]?.[1];
}

/** If a note maps only to a top-level section, attaches the note to its first service instead. */
function nearest(
  { nodes }: Draft,
  note: RawNote,
  found: TemplatePath = ["node_templates"],
): TemplatePath {
  const node = nodes.get(note.services[0] ?? "");
  return found.length === 1 && node ? node.at() : found;
}

/** Returns the layout key of a template path, or of its nearest existing ancestor. */
function keyOf(
  place: TemplatePath,
  find: (place: TemplatePath) => TemplatePath | undefined,
): string {
  let at = place;
  while (at.length > 1 && !find(at)) at = at.slice(0, -1);
  return pathKey(["service_template", ...find(at) ?? at]);
}

function wrapped(text: string): readonly string[] {
  const lines: string[] = [];
  for (const word of text.split(/\s+/).filter((each) => each !== "")) {
    const last = lines.at(-1);
    if (last === undefined || last.length + word.length >= columnsMax) lines.push(word);
    else lines[lines.length - 1] = `${last} ${word}`;
  }
  return lines;
}
