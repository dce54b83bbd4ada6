import {
  buildPlugin,
  type FileTree,
  kitFiles,
  languageOf,
  newProject,
} from "../../../author/mod.ts";
import { fail, formatBytes, joinPath, normalPath, parentOf } from "../../../base/mod.ts";
import type { CliEnvironment } from "../../environment.ts";
import { awaitWrite } from "../../files/user_files.ts";

export interface NewFlags {
  readonly language?: "assemblyscript" | "go" | "javascript" | "rust";
  readonly update?: boolean;
}

/** `plugin new`: scaffolds a working example plugin. With `--update`, only updates the kit of an existing plugin. */
export async function newPlugin(env: CliEnvironment, flags: NewFlags, path: string): Promise<void> {
  const folder = normalPath(path) || ".";
  const { language, update } = flags;
  if (update) return await updateKit(env, folder);
  if (language === undefined) {
    fail("CLI_USAGE", {
      what: "Cannot create a plugin without --language",
      fix: "Add the option, such as --language go",
    });
  }
  const files = newProject(await kitOf(env, language), folder.slice(folder.lastIndexOf("/") + 1));
  if (await env.files.stat(folder) !== undefined) {
    fail("CLI_FILE", {
      what: `Cannot create a plugin in "${folder}"`,
      why: "It exists already, and is not overwritten",
      fix: "Choose another name, or bring its kit up to date: add --update",
    });
  }
  await writeFiles(env, folder, files);
  const name = folder.slice(folder.lastIndexOf("/") + 1);
  env.stdout.write([
    `Created the plugin "${name}", an example that manages a directory. Adapt it to your needs\n`,
    `\nNext:\n  cd ${folder}\n`,
    ...[
      "plugin build",
      "plugin test",
      "plugin register dist",
      "profile register profile.yaml",
      `service deploy ${name} service.yaml`,
    ].map((words) => `  ${env.program} ${words}\n`),
  ].join(""));
}

async function updateKit(env: CliEnvironment, folder: string): Promise<void> {
  const info = await env.files.stat(folder);
  const names = info?.kind === "directory" ? await env.files.list(folder) : [];
  const language = languageOf(names, folder);
  const kit = kitFiles(await kitOf(env, language), language);
  await writeFiles(env, folder, kit);
  const [first] = kit.keys();
  env.stdout.write(`Updated the kit in "${joinPath(folder, parentOf(first))}"\n`);
}

async function kitOf(env: CliEnvironment, language: string): Promise<FileTree> {
  const kits = await (await env.workbench()).kits();
  return kits.get(language) ?? fail("CLI_FILE", {
    what: `Cannot find the kit for ${language}`,
    why: `This program was built with ${
      kits.size > 0 ? `only these kits: ${[...kits.keys()].sort().join(", ")}` : "no kit"
    }`,
    fix: "Choose another language, or build the kit in a checkout: deno task build",
  });
}

async function writeFiles(env: CliEnvironment, folder: string, files: FileTree): Promise<void> {
  const { files: disk } = await env.workbench();
  const top = joinPath(env.directory(), folder);
  for (const [path, bytes] of files) {
    const place = `${top}/${path}`;
    const writing = disk.makeDirectory(parentOf(place), { parents: true })
      .then(async () => {
        if (await disk.stat(place) !== undefined) await disk.remove(place);
        await disk.writeNew(place, bytes);
      });
    await awaitWrite(joinPath(folder, path), writing);
  }
}

/** `plugin build`: compiles the plugin in a folder with its language's toolchain. */
export async function compilePlugin(
  env: CliEnvironment,
  _flags: object,
  folder = ".",
): Promise<void> {
  const place = normalPath(joinPath(env.directory(), folder));
  const say = (command: string) => env.stderr.write(`${command}\n`);
  const { name, bytes } = await buildPlugin(place, await env.workbench(), say);
  const dist = normalPath(`${folder}/dist`);
  env.stdout.write(`Built plugin "${name}" (${formatBytes(bytes)}) in "${dist}"\n`);
}
