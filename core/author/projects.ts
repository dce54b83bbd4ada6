import { fail } from "../base/mod.ts";
import { isPluginName } from "../plugin/mod.ts";
import type { FileTree } from "./environment.ts";

/** For each language, the file that identifies a project and the folder that holds the kit. */
const languages = {
  assemblyscript: { mark: "plugin.ts", kit: "pdk/" },
  go: { mark: "go.mod", kit: "pdk/" },
  javascript: { mark: "plugin.js", kit: "pdk/" },
  rust: { mark: "Cargo.toml", kit: "src/khutulun/" },
} as const;

export type Language = keyof typeof languages;

/** Matches the example plugin's name in the project's files. */
const exampleName = /\bfolder\b/g;

/** Detects a project's language from the file names in its folder. */
export function languageOf(names: readonly string[], folder: string): Language {
  const found = Object.entries(languages).find(([, { mark }]) => names.includes(mark));
  if (found !== undefined) return found[0] as Language;
  const marks = Object.values(languages).map(({ mark }) => `"${mark}"`).join(", ");
  fail("CLI_FILE", {
    what: `Cannot detect the language of the plugin in "${folder}"`,
    why: `The folder has none of the files ${marks}`,
    fix:
      "Pass the plugin's folder, or create a plugin: khutulun plugin new NAME --language LANGUAGE",
  });
}

/** Returns the files of a new plugin project: the renamed example and the kit. */
export function newProject(files: FileTree, name: string): FileTree {
  if (!isPluginName(name)) {
    fail("CLI_USAGE", {
      what: `Cannot name a plugin "${name}"`,
      why: 'A name must start with a letter and have at most 63 lower-case letters, digits and "-"',
      fix: "Choose another name",
    });
  }
  return new Map([...files].map(([path, bytes]) => {
    if (!path.endsWith(".yaml")) return [path, bytes];
    const text = new TextDecoder().decode(bytes).replaceAll(exampleName, name);
    return [path, new TextEncoder().encode(text)];
  }));
}

/** Returns only the kit's files, for upgrading the kit in an existing project. */
export function kitFiles(files: FileTree, language: Language): FileTree {
  return new Map([...files].filter(([path]) => path.startsWith(languages[language].kit)));
}
