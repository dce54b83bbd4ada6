import { joinPath, normalPath } from "../../base/mod.ts";
import { type ImportFiles, readText } from "../draft/mod.ts";

const filesMax = 20;

/**
 * Returns the files that a Containerfile copies into its image. Returns `undefined` if it copies anything but files
 * from its own folder, because only those can be uploaded with a template.
 */
export async function copiedFiles(
  files: ImportFiles,
  folder: string,
  containerfile: string,
): Promise<readonly string[] | undefined> {
  const path = normalPath(containerfile);
  const isBeside = normalPath(joinPath(folder, path.split("/").at(-1)!)) === path;
  if (!isBeside || await files.kind(path) !== "file") return undefined;
  const text = (await readText(files, path)).replaceAll(/^\s*#.*\n/gm, "").replaceAll(
    /\\\s*\n/g,
    " ",
  );
  const found = new Set<string>();
  for (const [, rest] of text.matchAll(/^\s*(?:COPY|ADD)\s+(.+)$/gim)) {
    if (/--from=/.test(rest)) continue;
    const words = rest.includes("[")
      ? parseJsonWords(rest)
      : rest.trim().split(/\s+/).filter((word) => !/^--/.test(word));
    for (const source of words.slice(0, -1)) {
      if (/^https?:/.test(source)) continue;
      const name = source.replace(/^\.?\/+/, "");
      const file = normalPath(joinPath(folder, name));
      if (name.includes("/") || await files.kind(file) !== "file") return undefined;
      found.add(file);
    }
  }
  return found.size <= filesMax ? [...found] : undefined;
}

/** Parses the JSON form of a Containerfile instruction: `["a", "b"]`. */
function parseJsonWords(text: string): readonly string[] {
  return [...text.matchAll(/"((?:[^"\\]|\\.)*)"/g)].map(([, word]) => word);
}
