/**
 * Direct use of a compose project: the CLI converts the project in memory, to the template that `khutulun import` would
 * write, but without comments. The agent receives an ordinary template, and the project's passwords as secrets.
 */
import {
  composeNoteKeys,
  didYouMean,
  fail,
  type JsonObject,
  normalPath,
  parentOf,
  type Problem,
  problem,
} from "../../base/mod.ts";
import type { ImportOptions, ImportResult, Note } from "../../import/mod.ts";
import type { CliEnvironment } from "../environment.ts";
import { absolutePath, displayPath, importFileAccess } from "../files/import_access.ts";
import type { ComposeFlags } from "../parser/compose_flags.ts";
import { defaultFileIn } from "./find_compose.ts";
import { locateInSources, rethrowWithoutEnvLines, whereIs } from "./locate_problems.ts";

export interface ComposeOptions extends ComposeFlags {
  /** The service name. Defaults to the project's own name. */
  readonly project?: string;
  readonly dataFolder?: ImportOptions["dataFolder"];
  readonly deployedMounts?: ImportOptions["deployedMounts"];
  readonly isConfined?: boolean;
  /** Variables that override the shell and the env files. */
  readonly variables?: JsonObject;
}

export interface ConvertedProject {
  readonly result: ImportResult;
  /** The absolute path that the template's artifact paths are relative to. */
  readonly folder: string;
  readonly notes: readonly Note[];
  /** Warnings about misspelled keys, and about given variables that the project does not use. */
  readonly warnings: readonly Problem[];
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
  const { composeFile = [], variables = {} } = options;
  const isFolder = (await env.files.stat(path))?.kind === "directory";
  const folder = isFolder ? absolutePath(env, path) : parentOf(absolutePath(env, path)) || "/";
  const first = isFolder && composeFile.length > 0 ? await defaultFileIn(env, path) ?? path : path;
  const paths = [first, ...composeFile].map((each) => normalPath(each) || ".");
  const used = new Set<string>();
  const result = await importFiles(importFileAccess(env), paths, {
    folder,
    project: options.project,
    dataFolder: options.dataFolder,
    deployedMounts: options.deployedMounts,
    isConfined: options.isConfined,
    environment: new Map([...env.variables(), ...variableTexts(variables)]),
    envFiles: options.envFile,
    profiles: options.profile,
    secrets: new Map(options.secret ?? []),
    inPlace: options.inPlace ?? false,
    omitComments: true,
    onVariable: (name) => used.add(name),
  }).catch(rethrowWithoutEnvLines);
  return {
    result,
    folder,
    notes: result.notes.filter(({ isImportOnly }) => !isImportOnly)
      .map((note) => ({ ...note, file: displayPath(env, note.file) })),
    warnings: [...misspelledKeys(env, result), ...unusedVariables(variables, used)],
    locate: locateInSources(env, result, paths),
  };
}

function misspelledKeys(env: CliEnvironment, result: ImportResult): Problem[] {
  return result.notes.filter(({ key }) => key === composeNoteKeys.misspelled).map((note) => {
    const services = note.services.map((each) => `"${each}"`).join(", ");
    return problem("IMPORT_MISSPELLED", {
      severity: "warning",
      what: `The key ${note.what}${services && ` in ${services}`}`,
      where: whereIs(env, result, note),
      fix: note.fix,
    });
  });
}

function unusedVariables(variables: JsonObject, used: ReadonlySet<string>): Problem[] {
  return Object.keys(variables).filter((name) => !used.has(name)).map((name) =>
    problem("IMPORT_OPTION", {
      severity: "warning",
      what: `The compose project does not use the variable "${name}"`,
      fix: didYouMean(name, used) ?? "Remove the input. To activate a profile, use --profile",
    })
  );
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
