/**
 * Direct use of a compose project: the CLI converts the project in memory, to the template that `khutulun import` would
 * write. The agent receives an ordinary template, and the project's passwords as secrets.
 */
import { fail, type JsonObject, normalPath, parentOf, type Problem } from "../../base/mod.ts";
import type { ImportResult, Note } from "../../import/mod.ts";
import type { CliEnvironment } from "../environment.ts";
import { absolutePath, displayPath, importFileAccess } from "../files/import_access.ts";
import type { ComposeFlags } from "../parser/compose_flags.ts";
import { defaultNames } from "./find_compose.ts";
import { locateInSources } from "./locate_problems.ts";

export interface ComposeOptions extends ComposeFlags {
  /** The service name. Defaults to the project's own name. */
  readonly project?: string;
  /** Variables that override the shell and the env files. */
  readonly variables?: JsonObject;
}

export interface ConvertedProject {
  readonly result: ImportResult;
  /** The absolute path that the template's artifact paths are relative to. */
  readonly folder: string;
  /** The values of the template's required inputs. */
  readonly inputs: JsonObject;
  readonly notes: readonly Note[];
  /** Moves a problem from the generated template to the compose file. `file` is the template's name in problems. */
  readonly locate: (problem: Problem, file: string) => Problem;
}

/** Converts the compose file or folder at `path`. */
export async function convertCompose(
  env: CliEnvironment,
  path: string,
  options: ComposeOptions,
): Promise<ConvertedProject> {
  const { importFiles } = await import("../../import/mod.ts");
  const isFolder = (await env.files.stat(path))?.kind === "directory";
  const names = isFolder ? await env.files.list(path) : [];
  const name = defaultNames.find((each) => names.includes(each));
  const paths = [name ? `${path}/${name}` : path, ...options.composeFile ?? []].map((each) =>
    normalPath(each) || "."
  );
  const folder = isFolder ? absolutePath(env, path) : parentOf(absolutePath(env, path)) || "/";
  const environment = new Map([...env.variables(), ...variableTexts(options.variables ?? {})]);
  const result = await importFiles(importFileAccess(env), paths, {
    folder,
    environment,
    secrets: new Map(options.secret ?? []),
    inPlace: options.inPlace ?? false,
    ...(options.project !== undefined && { project: options.project }),
    ...(options.envFile && { envFiles: options.envFile }),
    ...(options.profile && { profiles: options.profile }),
  });
  const inputs = result.inputs.filter((name) => environment.has(name));
  return {
    result,
    folder,
    inputs: Object.fromEntries(inputs.map((name) => [name, environment.get(name)!])),
    notes: result.notes.filter(({ isImportOnly }) => !isImportOnly)
      .map((note) => ({ ...note, file: displayPath(env, note.file) })),
    locate: locateInSources(env, result, paths),
  };
}

function variableTexts(variables: JsonObject): [string, string][] {
  return Object.entries(variables).map(([name, value]) => {
    if (typeof value !== "object" || value === null) return [name, String(value ?? "")];
    return fail("CLI_USAGE", {
      what: `Cannot set the variable "${name}" to a list or a map`,
      why: "The variables of a compose file are strings",
      fix: "Put the value in quotes",
    });
  });
}
