/** The differences between a compose project in Docker Compose and in Khutulun, and the refusal of unsupported settings. */
import {
  composeNoteKeys,
  didYouMean,
  message,
  messageOf,
  type Problem,
  problem,
  shellLine,
} from "../../base/mod.ts";
import type { Note } from "../../import/mod.ts";
import type { CliEnvironment } from "../environment.ts";
import type { ConvertedProject } from "./convert.ts";
import { whereIs } from "./locate_problems.ts";

/** A note about a compose project. `isIgnored` marks an unsupported setting that the user has accepted. */
export type ComposeNote = Note & { readonly isIgnored?: true };

export interface ComposeReview {
  readonly notes: readonly ComposeNote[];
  /** An error for each unsupported setting that is not ignored, and warnings about options that match nothing. */
  readonly problems: readonly Problem[];
}

/** Where the user lists ignored keys: on the command line, or in `services.yaml`. */
export type IgnoreSyntax = "flag" | "key";

/** Whether a note says that the local files of a folder are not deployed, because the service has the folder as data. */
export function isDataFolderNote({ key, kind }: Note): boolean {
  return key === composeNoteKeys.localData && kind === "differs";
}

export function reviewNotes(
  env: CliEnvironment,
  { notes, result, warnings }: ConvertedProject,
  ignore: readonly string[] = [],
  syntax: IgnoreSyntax = "flag",
): ComposeReview {
  const ignored = new Set(ignore.flatMap((each) => each.split(",")).map((each) => each.trim()));
  const lost = result.notes.filter(({ kind, isImportOnly }) => kind === "lost" && !isImportOnly);
  const keys = [...new Set(lost.map(({ key }) => key))];
  const missing = keys.filter((key) => !ignored.has(key));
  const remedy = syntax === "flag"
    ? `add ${shellLine(missing.flatMap((key) => ["--ignore", key]))}`
    : `add this line to the service in services.yaml: ignore: ${JSON.stringify(keys)}`;
  const errors = lost.filter(({ key }) => !ignored.has(key)).map((note) =>
    problem("IMPORT_UNSUPPORTED", {
      what: `Cannot apply a setting${
        note.services.length > 0 ? ` of ${note.services.map((each) => `"${each}"`).join(", ")}` : ""
      }`,
      where: whereIs(env, result, note),
      why: note.what,
      fix: message(
        messageOf(note, "fix") ?? "Remove or change the setting",
        `\nTo continue anyway, ${remedy}`,
      ),
    })
  );
  // The command of the first deploy stays valid, although its local data no longer blocks a deploy.
  const known = [...keys, ...notes.filter(isDataFolderNote).map(({ key }) => key)];
  const unmatched = [...ignored].filter((key) => !known.includes(key)).map((key) =>
    problem("IMPORT_OPTION", {
      severity: "warning",
      what: `There is no unsupported setting "${key}" to ignore`,
      fix: didYouMean(key, keys) ?? "Remove the key from the ignored settings",
    })
  );
  return {
    notes: notes.map((note) =>
      note.kind === "lost" && ignored.has(note.key) ? { ...note, isIgnored: true } : note
    ),
    problems: [...errors, ...unmatched, ...warnings],
  };
}
