import { didYouMean, fail } from "../base/mod.ts";
import { importCompose } from "./compose/mod.ts";
import { findProcfile, importProcfile } from "./procfile/mod.ts";
import { importUnits } from "./units/mod.ts";
import {
  createSourceMap,
  type Draft,
  type DraftResult,
  type ImportFiles,
  type ImportOptions,
  mergeNotes,
  type Note,
  type SourceLine,
  type SourceMap,
  writeTemplate,
} from "./draft/mod.ts";

/** The result of an import: the template and its notes. */
export interface ImportResult extends SourceMap {
  /** The suggested service name. */
  readonly project: string;
  readonly template: string;
  /** The number of nodes of each type, such as `{ Container: 5, Port: 1 }`. */
  readonly nodes: Readonly<Record<string, number>>;
  readonly notes: readonly Note[];
  /** The number of commented-out settings that were dropped. */
  readonly settings: number;
  /** The inputs that have no default and must be supplied. */
  readonly inputs: readonly string[];
  /** The values of the secrets that the template uses and the project contains, by secret name. Never print them. */
  readonly secrets: ReadonlyMap<string, Uint8Array | string>;
  readonly procfile?: DraftResult["procfile"];
  /** Returns the text of a line of an imported file, or `undefined` for an env file. */
  lineOf(source: SourceLine): string | undefined;
}

/** Converts files to one template. Throws a `ProblemError` if a file cannot be imported at all. */
export async function importFiles(
  files: ImportFiles,
  paths: readonly string[],
  options: ImportOptions,
): Promise<ImportResult> {
  const procfile = await findOnlyProcfile(files, paths, options);
  const result = procfile === undefined
    ? await chooseImporter(paths)(files, paths, options)
    : await importProcfile(files, [procfile], options);
  checkSecrets(result, options);
  const { project, draft, texts } = result;
  const written = writeTemplate(draft, options.omitComments ? undefined : texts);
  return {
    project,
    ...written,
    ...createSourceMap(draft, written.template),
    lineOf: ({ file, line }) =>
      texts.find((each) => each.file === file)?.text.split("\n")[line - 1],
    secrets: result.secrets.values,
    procfile: result.procfile,
    nodes: countNodes(draft),
    notes: mergeNotes(draft.notes),
    inputs: [...draft.inputs].filter(([, input]) => input.default === undefined).map(([name]) =>
      name
    ),
  };
}

async function findOnlyProcfile(
  files: ImportFiles,
  paths: readonly string[],
  options: ImportOptions,
): Promise<string | undefined> {
  const found = await Promise.all(paths.map((path) => findProcfile(files, path, options)));
  const procfile = found.find((each) => each !== undefined);
  if (procfile === undefined || paths.length === 1) return procfile;
  fail("IMPORT_FORM", {
    what: `Cannot import "${procfile}" together with other files`,
    why: "A Procfile describes a whole service",
    fix: "Run a separate import for the Procfile",
  });
}

type Import = typeof importCompose;

/** The importer for each group of file extensions. Any other file is treated as a compose file. */
const kinds: readonly (readonly [RegExp, Import])[] = [
  [/\.(container|pod|network|volume|image|build|service|timer)$/i, importUnits],
];

function chooseImporter(paths: readonly string[]): Import {
  const found = paths.map((path) => kinds.find(([ending]) => ending.test(path))?.[1]);
  if (new Set(found).size > 1) {
    fail("IMPORT_FORM", {
      what: `Cannot import ${paths.map((path) => `"${path}"`).join(", ")} together`,
      why: "They are of different kinds: compose files, quadlets, units",
      fix: "Run a separate import for each kind of file",
    });
  }
  const [others] = found;
  return others ? rejectEnvFile(others) : importCompose;
}

/** Wraps an importer to reject `--env`, which does not apply to units. */
function rejectEnvFile(importOthers: Import): Import {
  return async (files, paths, options) => {
    if (options.env === undefined) return await importOthers(files, paths, options);
    fail("IMPORT_OPTION", {
      what: `Cannot use the values in "${options.env}" for "${paths[0]}"`,
      why: "Only compose files and Procfiles use variables from an env file",
      fix: "Leave out --env",
    });
  };
}

/** Rejects a `--secret` option that matches no variable. */
function checkSecrets({ secrets }: DraftResult, options: ImportOptions): void {
  for (const name of options.secrets.keys()) {
    if (secrets.used.has(name)) continue;
    const fix = didYouMean(name, secrets.seen);
    fail("IMPORT_OPTION", {
      what: `Cannot take variable "${name}" from a secret: no service has it`,
      fix: fix ?? "Name a variable of a service",
    });
  }
}

function countNodes({ nodes }: Draft): Readonly<Record<string, number>> {
  const counts: Record<string, number> = {};
  const order = ["Container", "Process", "Pod", "Port", "Directory", "Network"];
  for (const type of order) counts[type] = 0;
  for (const { type, count } of nodes.values()) {
    if (count !== 0) counts[type] = (counts[type] ?? 0) + 1;
  }
  return Object.fromEntries(Object.entries(counts).filter(([, count]) => count > 0));
}
