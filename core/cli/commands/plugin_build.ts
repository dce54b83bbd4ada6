import { buildPlugin } from "../../author/mod.ts";
import { joinPath, normalPath } from "../paths.ts";
import { formatBytes } from "../../base/mod.ts";
import type { Surroundings } from "../surroundings.ts";

/** `plugin build`: compiles the plugin in a folder with its language's toolchain. */
export async function compilePlugin(it: Surroundings, _flags: object, folder = "."): Promise<void> {
  const place = normalPath(joinPath(it.directory(), folder));
  const say = (command: string) => it.stderr.write(`${command}\n`);
  const { name, bytes } = await buildPlugin(place, await it.workbench(), say);
  const dist = normalPath(`${folder}/dist`);
  it.stdout.write(`Built plugin "${name}" (${formatBytes(bytes)}) in "${dist}"\n`);
}
