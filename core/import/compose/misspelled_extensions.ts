/** Compose ignores all `x-` keys, so a misspelled key of Khutulun would silently have no effect. */
import { composeNoteKeys, nearest } from "../../base/mod.ts";
import type { YamlNode } from "../../yaml/mod.ts";
import type { Draft } from "../draft/mod.ts";
import { entriesOf } from "./tree.ts";

const prefix = "x-";

/** Adds a note for each `x-` key of `definition` that resembles one of the `valid` keys. */
export function noteMisspelledExtensions(
  draft: Draft,
  definition: YamlNode,
  valid: readonly string[],
  service?: string,
): void {
  // The shared prefix must not count as similarity.
  const stems = valid.map((key) => key.slice(prefix.length));
  for (const { name, at } of entriesOf(definition)) {
    if (!name.startsWith(prefix) || valid.includes(name)) continue;
    const stem = nearest(name.slice(prefix.length), stems);
    if (stem === undefined) continue;
    draft.addNote("decide", {
      at,
      service,
      key: composeNoteKeys.misspelled,
      isImportOnly: true,
      what: `"${name}" is ignored`,
      fix: `Did you mean "${prefix}${stem}"?`,
    });
  }
}
