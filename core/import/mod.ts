/**
 * Converts compose files, Procfiles, podman quadlets and systemd units to a TOSCA template.
 *
 * The importer only reads, through `ImportFiles`: it writes no files and uses neither an agent nor the network. Each
 * setting that cannot be converted exactly produces a `Note` with its source line.
 *
 *     const { template, notes } = await importFiles(files, ["paperless/compose.yaml"], options);
 */
export type {
  DeployedMount,
  ImportFiles,
  ImportOptions,
  Note,
  NoteKind,
  SourceLine,
} from "./draft/mod.ts";
export { importFiles, type ImportResult } from "./import_files.ts";
export { secretsInEnvFiles } from "./procfile/mod.ts";
