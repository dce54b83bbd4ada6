/**
 * Converts compose files to a template draft. `importProject()` runs one converter (`KeyImport`) for each key of each
 * service. The quadlet import reuses it by first translating quadlets to a compose project.
 */
export { whyNoSecretValue } from "./environment.ts";
export { importCompose, selectsComposeFile } from "./import_compose.ts";
export { importProject } from "./import_project.ts";
export { noteUnpinnedImage } from "./image.ts";
export {
  type EnvFiles,
  hasUnsetUse,
  readEnvFiles,
  scalarAt,
  scalarText,
  sliceScalar,
  usesOf,
  type VariableUse,
  withWrittenForm,
} from "./load/mod.ts";
export type { Project } from "./settings.ts";
export type { KeyImport, KeyImports, ServiceImport } from "./service_import.ts";
export { get, itemsOf, textOf } from "./tree.ts";
