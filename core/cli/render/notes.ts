import type { Note } from "../../import/mod.ts";
import type { CliEnvironment } from "../environment.ts";
import { renderSuggestions } from "./suggested_commands.ts";
import type { Paint } from "./terminal/style.ts";

const colours = { decide: "yellow", differs: "cyan", lost: "red" } as const;

type ShownNote = Note & { readonly isIgnored?: boolean };

/** Formats an import note with its source line and its fix. */
export function formatNote(note: ShownNote, paint: Paint): string {
  const { kind, file, line, services, what, fix } = note;
  const about = services.length > 0 ? `${services.join(", ")}: ` : "";
  const label = note.isIgnored ? "ignored" : kind;
  const head = `  ${paint(colours[kind], label)}${" ".repeat(9 - label.length)}`;
  return `${head}${file}:${line}  ${about}${what}\n${fix ? `${" ".repeat(11)}${fix}\n` : ""}`;
}

/** Formats the notes about a compose project. Unsupported settings that are not ignored are errors, and are left out. */
export function formatDifferences(
  env: Pick<CliEnvironment, "scope">,
  notes: readonly ShownNote[] = [],
  paint: Paint,
): string {
  const lines = notes.filter(({ kind, isIgnored }) => kind !== "lost" || isIgnored)
    .map((note) => formatNote(renderSuggestions(env, note), paint));
  return lines.length === 0 ? "" : `Differences from Docker Compose:\n${lines.join("")}`;
}
