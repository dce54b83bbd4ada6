import { type Message, type WithParts, withParts } from "../../base/mod.ts";

/**
 * `decide`: the user must make a decision. `differs`: the behaviour changes. `lost`: the setting could not be
 * converted.
 */
export type NoteKind = "decide" | "differs" | "lost";

/** A line of a file that was imported. */
export interface SourceLine {
  readonly file: string;
  readonly line: number;
}

export interface Note extends SourceLine, WithParts {
  readonly kind: NoteKind;
  /** A short, stable name for the subject of the note, such as `deploy.endpoint_mode` or `clear-text-password`. */
  readonly key: string;
  /** Whether the note applies only to `import`, and not to the direct deployment of a compose file. */
  readonly isImportOnly?: boolean;
  /** The services that the note concerns. Empty if the note concerns the whole file. */
  readonly services: readonly string[];
  readonly what: string;
  /** The suggested action. */
  readonly fix?: string;
}

/** A note before merging. Notes that differ only in `item` or `services` are merged into one. */
export interface RawNote extends Omit<Note, "key" | "fix"> {
  readonly fix?: Message;
  /** Defaults to the kind of the note. */
  readonly key?: string;
  /** The subject of `what`, which then starts with a verb. */
  readonly item?: string;
}

const kinds: readonly NoteKind[] = ["decide", "differs", "lost"];

/** Merges equivalent notes, and sorts them by kind with decisions first. */
export function mergeNotes(notes: readonly RawNote[]): readonly Note[] {
  const groups = new Map<string, RawNote[]>();
  for (const note of notes) {
    const key = JSON.stringify([
      note.kind,
      note.key,
      note.isImportOnly,
      note.what,
      note.fix,
      note.item === undefined,
    ]);
    groups.set(key, [...groups.get(key) ?? [], note]);
  }
  const found = [...groups.values()].map(mergeGroup);
  return kinds.flatMap((kind) => found.filter((note) => note.kind === kind));
}

/** Merges equivalent notes into one note that lists all their services and items. */
export function mergeGroup(notes: readonly RawNote[]): Note {
  const { kind, key = kind, isImportOnly, file, line, what, fix } = notes[0];
  const services = [...new Set(notes.flatMap((note) => note.services))];
  const items = [...new Set(notes.flatMap(({ item }) => item === undefined ? [] : [item]))];
  return withParts({
    kind,
    key,
    ...(isImportOnly && { isImportOnly }),
    file,
    line,
    services,
    what: items.length === 0
      ? what
      : `${items.join(", ")} ${items.length > 1 ? plural(what) : what}`,
    ...(fix !== undefined && { fix }),
  });
}

const verbs: Readonly<Record<string, string>> = {
  is: "are",
  looks: "look",
  has: "have",
  was: "were",
};

function plural(predicate: string): string {
  const [verb, ...rest] = predicate.split(" ");
  return [verbs[verb] ?? verb, ...rest].join(" ");
}
