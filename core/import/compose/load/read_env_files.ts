/** Reads env files without a compose project. */
import { positionOf, SourceText } from "../../../yaml/mod.ts";
import { type ImportFiles, readText, type SourceLine } from "../../draft/mod.ts";
import { Diagnostics } from "./diagnostics.ts";
import { type Assignments, parseEnvFile } from "./env_file.ts";

export interface EnvFiles {
  readonly variables: ReadonlyMap<string, { readonly value: string; readonly at: SourceLine }>;
  /** The lines that are ignored, or that may be misread. The messages contain no part of a value. */
  readonly warnings: readonly {
    readonly at: SourceLine;
    readonly what: string;
    readonly fix?: string;
  }[];
}

/** A `$` in a password looks like a reference, so the name of the variable is not shown. */
const unknownReference = {
  what: 'A "$" in the value refers to no variable of the env file',
  fix: "If the dollar sign is part of the value, put the value in single quotes",
};

/** Later files override earlier ones. A value can refer to earlier variables, but not to those of the shell. */
export async function readEnvFiles(
  files: ImportFiles,
  paths: readonly string[],
  { mentionsIgnoring = true }: { readonly mentionsIgnoring?: boolean } = {},
): Promise<EnvFiles> {
  const assignments: Assignments = new Map();
  const diagnostics = new Diagnostics(true, mentionsIgnoring);
  for (const path of paths) {
    const source = new SourceText(path, await readText(files, path, { allowEmpty: true }));
    parseEnvFile(source, { lookup: () => undefined, assignments, diagnostics });
  }
  return {
    variables: new Map(
      assignments.values().map(({ name, value, node }) => [name, { value, at: positionOf(node) }]),
    ),
    // A name without a value defines nothing here, with or without a final line break.
    warnings: diagnostics.warnings.filter(({ key }) => key !== "ignored-line").map((warning) =>
      warning.key.endsWith("-variable") ? { at: warning.at, ...unknownReference } : warning
    ),
  };
}
