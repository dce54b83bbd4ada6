/** Resolves `library/NAME`, the name of a template that is embedded in the executable. */
import { fail, message, nearest, suggest } from "../../base/mod.ts";
import type { CliEnvironment } from "../environment.ts";
import { isReachable } from "./user_files.ts";

export interface LibraryTemplate {
  /** The name as the user types it, such as `library/front`. */
  readonly name: string;
  /** File contents by path within the template's folder. */
  readonly files: ReadonlyMap<string, Uint8Array>;
}

export const libraryPrefix = "library/";

/** The service template within the folder of a library template. */
export const libraryEntry = "service.yaml";

/** Whether an argument has the form `library/NAME`. A file name such as `library/shop.yaml` does not. */
export function isLibraryName(word: string): boolean {
  return /^library\/[^/.]+$/.test(word);
}

/** Returns all library templates, sorted by name. */
export async function libraryTemplates(env: CliEnvironment): Promise<LibraryTemplate[]> {
  return [...await env.library()].map(([name, files]) => ({ name: libraryPrefix + name, files }));
}

/** Returns the library template with a name such as `library/front`. Fails if there is none. */
export async function requireLibraryTemplate(
  env: CliEnvironment,
  name: string,
): Promise<LibraryTemplate> {
  const templates = await libraryTemplates(env);
  const found = templates.find((each) => each.name === name);
  if (found) return found;
  const names = templates.map((each) => each.name.slice(libraryPrefix.length));
  const similar = nearest(name.slice(libraryPrefix.length), names);
  fail("CLI_FILE", {
    what: `There is no template "${name}"`,
    why: `The library has only these templates: ${names.join(", ")}`,
    fix: similar !== undefined
      ? `Did you mean "${libraryPrefix}${similar}"?`
      : message("To see their descriptions: ", suggest("template list --library")),
  });
}

/**
 * Returns the library template that a template argument names, or `undefined` if the argument is anything else.
 *
 * An existing local path takes precedence, so that a release that adds a template does not change the meaning of a
 * working command. A note then reports the choice. `localPath` is the path that the argument has as a file name.
 */
export async function findInLibrary(
  env: CliEnvironment,
  word: string,
  localPath: string = word,
): Promise<LibraryTemplate | undefined> {
  if (!isLibraryName(word)) return undefined;
  if (!await isReachable(env, localPath)) return await requireLibraryTemplate(env, word);
  if ((await libraryTemplates(env)).some(({ name }) => name === word)) {
    env.stderr.write(
      `Using the local path "${localPath}", which hides the built-in template "${word}". ` +
        `To use the built-in template, rename the local path. To omit this note, write "./${word}".\n`,
    );
  }
  return undefined;
}

/** Whether a library file is a script. The executable does not store the modes of its embedded files. */
export function isScript(bytes: Uint8Array): boolean {
  return bytes[0] === 0x23 && bytes[1] === 0x21; // "#!"
}
