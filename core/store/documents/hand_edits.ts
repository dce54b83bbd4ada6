import { shellQuote } from "../../base/mod.ts";
import type { StoreContext } from "../files/context.ts";
import { listNames, readIfThere } from "../files/directories.ts";
import { hasValidChecksum } from "./checksum.ts";

/** A state file that was edited outside of Khutulun. */
export interface HandEdit {
  readonly path: string;
  /** Whether the edit takes effect. An edit of the readable `.yaml` copy has no effect. */
  readonly isInForce: boolean;
  /** A shell command that undoes the edit, if the original content is still available. */
  readonly takeBack?: string;
}

/**
 * Finds manual edits in a directory. Checks the newest generation of each document, its readable copy, and single-file
 * documents.
 */
export async function handEditsIn(context: StoreContext, directory: string): Promise<HandEdit[]> {
  const names = await listNames(context, directory);
  const newest = newestGenerations(names);
  const edits: HandEdit[] = [];
  for (const name of names.filter((each) => each.endsWith(".yaml"))) {
    const path = `${directory}/${name}`;
    const document = newest.get(name.slice(0, -".yaml".length));
    const text = await readIfThere(context, path);
    if (document === undefined) {
      if (isEdited(text)) edits.push({ path, isInForce: true });
      continue;
    }
    const copied = text?.slice(text.indexOf("\n") + 1);
    const original = await readIfThere(context, `${directory}/${document.name}`);
    if (isEdited(original)) {
      const isKnown = copied !== undefined && hasValidChecksum(copied) === true &&
        new RegExp(`^generation: ${document.generation}$`, "m").test(copied.slice(0, 1_000));
      edits.push({
        path: `${directory}/${document.name}`,
        isInForce: true,
        ...(isKnown && {
          takeBack: `tail -n +2 ${shellQuote(path)} > ${
            shellQuote(`${directory}/${document.name}`)
          }`,
        }),
      });
    }
    if (isEdited(copied)) {
      edits.push({ path, isInForce: false, takeBack: `rm ${shellQuote(path)}` });
    }
    newest.delete(name.slice(0, -".yaml".length));
  }
  for (const { name } of newest.values()) {
    const path = `${directory}/${name}`;
    if (isEdited(await readIfThere(context, path))) edits.push({ path, isInForce: true });
  }
  return edits;
}

/** Documents without a checksum were written by an older version, and count as unedited. */
function isEdited(text: string | undefined): boolean {
  return text !== undefined && hasValidChecksum(text) === false;
}

function newestGenerations(names: readonly string[]) {
  const newest = new Map<string, { readonly name: string; readonly generation: number }>();
  for (const name of names) {
    const [, base, number] = /^(.+)\.([1-9]\d{0,14})$/.exec(name) ?? [];
    const generation = Number(number);
    if (base === undefined || generation < (newest.get(base)?.generation ?? 0)) continue;
    newest.set(base, { name, generation });
  }
  return newest;
}
