/** Finds a project's files, variables, profiles and name, from the options, the shell and `.env`. */
import { fail } from "../../../base/mod.ts";
import { type Assignments, parseEnvFile } from "./env_file.ts";
import { Interpolation, type Lookup, type Variable } from "./interpolate.ts";
import { isString } from "./nodes.ts";
import type { LoadOptions } from "./project.ts";
import { folderOf, type ProjectFiles, resolveIn } from "./project_files.ts";
import { usesOf } from "./scalars.ts";

export interface Settings {
  readonly name: string;
  readonly folder: string;
  /** The absolute paths of the compose files, in the order of merging. */
  readonly paths: readonly string[];
  readonly profiles: readonly string[];
  readonly lookup: Lookup;
}

export const defaultNames = [
  "compose.yaml",
  "compose.yml",
  "docker-compose.yml",
  "docker-compose.yaml",
];
const overrideNames = ["compose", "docker-compose"].flatMap((name) =>
  ["yml", "yaml"].map((extension) => `${name}.override.${extension}`)
);

/** Named files are treated like `docker compose -f FILE…`, and one folder like `docker compose` run in that folder. */
export async function readSettings(
  files: ProjectFiles,
  given: readonly string[],
  options: LoadOptions,
): Promise<Settings> {
  const isFolder = given.length === 1 && await files.files.kind(given[0]) === "directory";
  const start = files.register(isFolder ? given[0] : `${given[0]}/..`);
  const named = given.map((path) => files.register(path));
  const cwd = files.register(".");
  const workingFolder = isFolder ? start : cwd;
  const shell = new Map(options.environment);
  if (isFolder || !shell.has("PWD")) shell.set("PWD", workingFolder);
  let lookup: Lookup = (name) => {
    options.onVariable?.(name);
    return shellVariable(name, shell.get(name));
  };
  const setting = (name: string): string | undefined => {
    const value = lookup(name)?.value;
    if (value !== undefined) files.diagnostics.countReference(name);
    return value;
  };

  const envFiles = options.envFiles?.length
    ? options.envFiles.map((path) => files.register(path))
    : (setting("COMPOSE_ENV_FILES") ?? "").split(",").filter((path) => path !== "")
      .map((path) => resolveIn(workingFolder, path));
  const readsDotEnv = envFiles.length === 0 &&
    !/^(1|t|true)$/i.test(setting("COMPOSE_DISABLE_ENV_FILE") ?? "");
  lookup = await addEnvFiles(files, readsDotEnv ? await dotEnvIn(files, start) : envFiles, lookup);

  const paths = isFolder ? await findFiles(files, start, setting) : named;
  const folder = folderOf(paths[0]);
  if (readsDotEnv && folder !== start) {
    lookup = await addEnvFiles(files, await dotEnvIn(files, folder), lookup);
  }
  const profiles = options.profiles?.length
    ? options.profiles
    : (setting("COMPOSE_PROFILES") ?? "").split(",").map((profile) => profile.trim());
  const explicitName = options.name || setting("COMPOSE_PROJECT_NAME");
  const name = explicitName
    ? checkName(explicitName, options)
    : await deriveName(files, paths, lookup, options);
  const project = shellVariable("COMPOSE_PROJECT_NAME", name)!;
  return {
    name,
    folder,
    paths,
    profiles,
    lookup: (each) => each === project.name ? project : lookup(each),
  };
}

function shellVariable(name: string, value: string | undefined): Variable | undefined {
  return value === undefined ? undefined : { name, value, origin: "shell", references: [] };
}

/** Returns the path of the folder's `.env` as a list, which is empty if the file does not exist. */
export async function dotEnvIn(files: ProjectFiles, folder: string): Promise<readonly string[]> {
  const path = resolveIn(folder, ".env");
  return await files.isFile(path) ? [path] : [];
}

/** Extends a lookup with the variables of env files. Existing variables take precedence. */
export async function addEnvFiles(
  files: ProjectFiles,
  paths: readonly string[],
  lookup: Lookup,
): Promise<Lookup> {
  const { diagnostics } = files;
  const assignments: Assignments = new Map();
  for (const path of paths.filter((path) => path !== "/dev/null")) {
    files.envFiles.add(path);
    parseEnvFile(await files.source(path), { lookup, assignments, diagnostics });
  }
  for (const { name, node } of assignments.values()) {
    if (lookup(name)) continue;
    for (const use of usesOf(node)) diagnostics.countReference(use.name);
  }
  return (name) => lookup(name) ?? assignments.get(name);
}

async function findFiles(
  files: ProjectFiles,
  folder: string,
  setting: (name: string) => string | undefined,
): Promise<readonly string[]> {
  const listed = setting("COMPOSE_FILE")?.split(setting("COMPOSE_PATH_SEPARATOR") || ":");
  if (listed) return listed.map((path) => resolveIn(folder, path));
  const first = async (names: readonly string[]): Promise<string[]> => {
    for (const path of names.map((name) => resolveIn(folder, name))) {
      if (await files.isFile(path)) return [path];
    }
    return [];
  };
  const main = await first(defaultNames);
  if (main.length > 0) return [...main, ...await first(overrideNames)];
  fail("IMPORT_FILE", {
    what: `Cannot import "${files.nameOf(folder)}"`,
    why: `It is a folder without ${defaultNames.join(", ").replace(/, (?=\S+$)/, " or ")}`,
    fix: "Name a compose file, a quadlet, a unit, or a folder with a Procfile",
  });
}

function normalizeName(text: string): string {
  return text.toLowerCase().replaceAll(/[^a-z\d_-]/g, "").replace(/^[_-]+/, "");
}

function checkName(name: string, { allowMissing }: LoadOptions): string {
  if (allowMissing || (name !== "" && name === normalizeName(name))) return normalizeName(name);
  fail("IMPORT_COMPOSE", {
    what: `Cannot use "${name}" as the name of a Compose project`,
    why: 'A name has lowercase letters, digits, "-" and "_", and starts with a letter or digit',
    fix: 'Set a valid name with "name:" in the compose file, or in COMPOSE_PROJECT_NAME',
  });
}

/** Returns the last `name` in the files, or else the name of the project directory. */
async function deriveName(
  files: ProjectFiles,
  paths: readonly string[],
  lookup: Lookup,
  options: LoadOptions,
): Promise<string> {
  let name = folderOf(paths[0]).split("/").at(-1)!;
  for (const path of paths) {
    for (const { root } of await files.documents(path)) {
      const node = root.get("name");
      if (!isString(node) || node.value === "") continue;
      name = new Interpolation(lookup, files.diagnostics, node).expand(node.value).text;
    }
  }
  return checkName(normalizeName(name), options);
}
