/**
 * Loads a Compose project as Docker Compose does, and keeps the source position and the variables of each value.
 *
 *     const { root } = await loadProject(files, ["shop"], { environment: new Map() });
 */
export { loadProject } from "./load_project.ts";
export type { ComposeProject, LoadOptions, LoadWarning } from "./project.ts";
export { type EnvFiles, readEnvFiles } from "./read_env_files.ts";
export { defaultNames } from "./settings.ts";
export {
  hasUnsetUse,
  InterpolatedScalar,
  isDefault,
  joinScalars,
  scalarAt,
  scalarText,
  sliceScalar,
  usesOf,
  type VariableUse,
  withWrittenForm,
  writtenFormOf,
} from "./scalars.ts";
export { extensionKeys } from "./schema.ts";
