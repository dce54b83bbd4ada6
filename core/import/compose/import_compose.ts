import { joinPath, parentOf } from "../../base/mod.ts";
import {
  Draft,
  type DraftResult,
  type ImportFiles,
  type ImportOptions,
  projectName,
} from "../draft/mod.ts";
import { importProject } from "./import_project.ts";
import {
  type ComposeProject,
  defaultNames,
  type LoadOptions,
  loadProject,
  readEnvFiles,
} from "./load/mod.ts";

const defaultName = /^((?:docker-)?compose)\.ya?ml$/;

/** Converts compose files, or the project in a folder, to a template draft. Later files override earlier ones. */
export async function importCompose(
  files: ImportFiles,
  paths: readonly string[],
  options: ImportOptions,
): Promise<DraftResult> {
  const { environment = new Map(), env, envFiles = [], profiles, allowMissing } = options;
  const project = await load(files, paths, {
    environment,
    envFiles: env === undefined ? envFiles : [env, ...envFiles],
    profiles,
    allowMissing,
    onVariable: options.onVariable,
    name: options.project && projectName(options.project),
  });
  return await importProject(files, new Draft(), project, options);
}

/** Whether Compose would find a project in a folder: by a default file name, or by the variable `COMPOSE_FILE`. */
export async function selectsComposeFile(
  files: ImportFiles,
  folder: string,
  { environment, env, envFiles = [] }: ImportOptions,
): Promise<boolean> {
  const names = await files.list(folder);
  if (defaultNames.some((name) => names.includes(name))) return true;
  if (environment?.has("COMPOSE_FILE")) return true;
  const given = env === undefined ? envFiles : [env, ...envFiles];
  for (const path of given.length > 0 ? given : [joinPath(folder, ".env")]) {
    if (await files.kind(path) !== "file") continue;
    if ((await readEnvFiles(files, [path])).variables.has("COMPOSE_FILE")) return true;
  }
  return false;
}

/** A single file with a default name stands for its folder, so that the override file and `COMPOSE_FILE` apply. */
async function load(
  files: ImportFiles,
  paths: readonly string[],
  options: LoadOptions,
): Promise<ComposeProject> {
  const [path] = paths;
  const stem = defaultName.exec(path.slice(path.lastIndexOf("/") + 1))?.[1];
  if (stem === undefined || paths.length > 1 || await files.kind(path) !== "file") {
    return await loadProject(files, paths, options);
  }
  const folder = parentOf(path) || (path.startsWith("/") ? "/" : ".");
  const names = await files.list(folder);
  if (names.filter((name) => defaultName.test(name)).length === 1) {
    const project = await loadProject(files, [folder], options);
    if (project.texts.some(({ file }) => files.absolute(file) === files.absolute(path))) {
      return project;
    }
  }
  // Compose would choose another file in this folder.
  const override = ["yaml", "yml"].map((end) => `${stem}.override.${end}`).find((each) =>
    names.includes(each)
  );
  return await loadProject(
    files,
    override ? [path, joinPath(parentOf(path), override)] : paths,
    options,
  );
}
