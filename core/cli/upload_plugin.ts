import { fail } from "../base/mod.ts";
import type { Content } from "./pack_upload.ts";
import { joinPath, normalPath, parentOf } from "./paths.ts";
import type { Surroundings } from "./surroundings.ts";
import { contentOf, noSuchPath, packFolder, type SourceUpload, uploadFolder } from "./upload.ts";

/** The files of a built plugin. Sources and build output in the same folder are not uploaded. */
const pluginFiles = ["plugin.yaml", "plugin.wasm"] as const;

/** Collects a plugin's two files for upload. `path` is the plugin's folder or one of the two files. */
export async function uploadPlugin(env: Surroundings, path: string): Promise<SourceUpload> {
  const info = await env.files.stat(path) ?? noSuchPath(path);
  const named = normalPath(path);
  const isPart = pluginFiles.some((name) => `/${named}`.endsWith(`/${name}`));
  if (info.kind === "file" && !isPart) return await uploadFolder(env, path);
  const folder = info.kind === "file" ? parentOf(named) : named;
  const found = new Map<string, Content>();
  for (const name of pluginFiles) {
    const file = joinPath(folder, name);
    if ((await env.files.stat(file))?.kind === "file") found.set(file, await contentOf(env, file));
  }
  if (found.size > 0) return await packFolder(env, found, undefined, folder);
  fail("CLI_FILE", {
    what: `Cannot register "${path}" as a plugin`,
    why: `It has neither a file "${pluginFiles[0]}" nor "${pluginFiles[1]}"`,
    fix: "Give the folder that contains both",
  });
}
