import { compareStrings } from "../base/mod.ts";
import type { StoreContext } from "./_context.ts";
import { listNames, removeIfThere } from "./_directories.ts";
import { decodeName } from "./layout.ts";

/** Matches the files of a document: its generations and its readable `.yaml` copy. */
const documentFile = /^(.+)\.(\d+|yaml)$/;

/** Returns the names of the documents that have generations in a directory listing. */
export function documentsIn(files: readonly string[]): string[] {
  const bases = files.flatMap((file) => {
    const [, base, end] = documentFile.exec(file) ?? [];
    return base === undefined || end === "yaml" ? [] : [base];
  });
  return [...new Set(bases)].map(decodeName).sort(compareStrings);
}

/** Removes a document with all its generations. A missing document is not an error. */
export async function removeDocument(
  context: StoreContext,
  directory: string,
  own: string,
): Promise<void> {
  // Remove the newest generation last, so that an old generation never appears to be the newest.
  const files = (await listNames(context, directory))
    .flatMap((file) => {
      const [, base, end] = documentFile.exec(file) ?? [];
      return base === own ? [{ file, generation: end === "yaml" ? 0 : Number(end) }] : [];
    })
    .sort((a, b) => a.generation - b.generation);
  for (const { file } of files) await removeIfThere(context, `${directory}/${file}`);
  if (files.length > 0) await context.files.syncDirectory(directory);
}
