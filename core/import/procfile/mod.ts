/**
 * Converts a folder with a Procfile to a template draft: one `Process` for each line, all with one `SourceFolder`. The
 * build commands are proposals, which the user edits in the template.
 */
export { findProcfile } from "./find_procfile.ts";
export { importProcfile } from "./import_procfile.ts";
export { secretsInEnvFiles } from "./env_variables.ts";
