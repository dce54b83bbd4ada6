/** Test helpers that read templates from disk. */
import type { SourceFiles } from "../../core/tosca/mod.ts";

/** Returns `SourceFiles` that read from a folder. */
export function folderFiles(folder: string): SourceFiles {
  return {
    async read(path) {
      try {
        return await Deno.readFile(`${folder}/${path}`);
      } catch {
        return undefined;
      }
    },
  };
}

/** Reads all YAML files under a folder, keyed by relative path. */
export async function readTree(folder: string): Promise<Map<string, Uint8Array>> {
  const files = new Map<string, Uint8Array>();
  const visit = async (at: string) => {
    for await (const entry of Deno.readDir(`${folder}/${at}`)) {
      const path = at === "" ? entry.name : `${at}/${entry.name}`;
      if (entry.isDirectory) await visit(path);
      else if (/\.ya?ml$/.test(entry.name)) {
        files.set(path, await Deno.readFile(`${folder}/${path}`));
      }
    }
  };
  await visit("");
  return new Map([...files].sort(([a], [b]) => a < b ? -1 : 1));
}
