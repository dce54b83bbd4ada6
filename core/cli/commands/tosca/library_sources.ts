import type { ProfileSource, SourceFiles } from "../../../tosca/mod.ts";
import type { CliEnvironment } from "../../environment.ts";
import { libraryEntry, type LibraryTemplate } from "../../files/library.ts";
import { builtInProfiles } from "./registered_profiles.ts";

/** Returns the compiler's sources for a library template. */
export async function librarySources(
  env: CliEnvironment,
  { name, files }: LibraryTemplate,
): Promise<{ files: SourceFiles; entry: string; profiles: readonly ProfileSource[] }> {
  return {
    files: { read: (path) => Promise.resolve(files.get(path)), label: (path) => `${name}/${path}` },
    entry: libraryEntry,
    profiles: await builtInProfiles(env),
  };
}
