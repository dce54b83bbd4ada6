import { buildPlugin } from "../../author/mod.ts";
import { joinPath, normalPath } from "../paths.ts";
import { formatBytes } from "../../base/mod.ts";
import type { Surroundings } from "../surroundings.ts";

/** `plugin build`: compiles the plugin in a folder with its language's toolchain. */
export async function compilePlugin(
  env: Surroundings,
  _flags: object,
  folder = ".",
): Promise<void> {
  const place = normalPath(joinPath(env.directory(), folder));
  const say = (command: string) => env.stderr.write(`${command}\n`);
  const { name, bytes } = await buildPlugin(place, await env.workbench(), say);
  const dist = normalPath(`${folder}/dist`);
  env.stdout.write(`Built plugin "${name}" (${formatBytes(bytes)}) in "${dist}"\n`);
}
