import type { JsonObject } from "../../../base/mod.ts";
import type { Clout } from "../../../clout/mod.ts";
import { hasTrait, type Item } from "../../../plugin/mod.ts";
import type { PackageFiles } from "../packages/upload.ts";

/** In base64 such a file still is an argument that Linux takes (128 KiB). */
const fileBytesMax = 96_000;
const allBytesMax = 600_000;

/** Returns the files of modules in base64, by name: a plan stores nothing, and its host has to show what the module would do. */
export function moduleFilesIn({ vertexes }: Clout, files: PackageFiles): Record<string, string> {
  const modules = [...vertexes.values()].filter((each) => hasTrait(each, "previewsArtifacts"));
  const found: Record<string, string> = {};
  let leftBytes = allBytesMax;
  for (const { file } of modules.flatMap(({ artifacts }) => [...artifacts.values()])) {
    const { bytes, large } = files.get(file) ?? {};
    if (bytes === undefined || large || bytes.length > Math.min(fileBytesMax, leftBytes)) continue;
    found[file] = bytes.toBase64();
    leftBytes -= bytes.length;
  }
  return found;
}

/** Tells the plugin of a module that people look at this plan, and gives it those files by their paths. */
export function previewOf(
  { types, artifacts }: Pick<Item, "types" | "artifacts">,
  unstored: ReadonlyMap<string, string> | undefined,
): JsonObject {
  if (unstored === undefined || !hasTrait({ types }, "previewsArtifacts")) return {};
  const paths = Object.values(artifacts).map(({ path }) => path).filter((it) => unstored.has(it));
  return { preview: Object.fromEntries(paths.map((path) => [path, unstored.get(path)!])) };
}
