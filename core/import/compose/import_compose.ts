import { joinPath, parentOf } from "../../base/mod.ts";
import {
  Draft,
  type DraftResult,
  type ImportFiles,
  type ImportOptions,
  readText,
} from "../draft/mod.ts";
import { readDotenv } from "./dotenv.ts";
import { importProject } from "./import_project.ts";
import { readProject } from "./read_project.ts";

/** Converts compose files to a template draft. Later files override earlier ones. */
export async function importCompose(
  files: ImportFiles,
  paths: readonly string[],
  options: ImportOptions,
): Promise<DraftResult> {
  const draft = new Draft();
  const written = await readProject(files, draft, paths);
  const known = await knownValues(files, parentOf(paths[0]), options);
  return await importProject(files, draft, { ...written, known }, options);
}

/** Reads variable values from `--env FILE`, which must exist, or from an optional `.env` next to the compose file. */
async function knownValues(
  files: ImportFiles,
  folder: string,
  { env }: ImportOptions,
): Promise<ReadonlyMap<string, string>> {
  const path = env ?? joinPath(folder, ".env");
  if (env === undefined && await files.kind(path) !== "file") return new Map();
  const bytes = env === undefined ? await files.read(path) : undefined;
  if (bytes?.length === 0) return new Map();
  const values = readDotenv(await readText(files, path));
  return new Map(values.map(({ name, value }): [string, string] => [name, value ?? ""]));
}
