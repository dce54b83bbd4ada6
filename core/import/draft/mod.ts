/**
 * The output side of an import, shared by all formats. `Draft` collects nodes, inputs, policies and notes.
 * `writeTemplate()` turns a draft into YAML and carries over the comments of the imported files.
 */
export {
  cleanName,
  Draft,
  type InputDraft,
  NodeDraft,
  type NoteParts,
  sourceLine,
  type TemplatePath,
} from "./draft.ts";
export { mergeNotes, type Note, type NoteKind, type SourceLine } from "./notes.ts";
export { type CommentedFile, isSetting } from "./place_comments.ts";
export {
  type DeployedMount,
  type DraftResult,
  encodingOf,
  type ImportFiles,
  type ImportOptions,
  limits,
  projectName,
  readText,
} from "./sources.ts";
export {
  hasCredentials,
  looksSecret,
  type Secrecy,
  secrecyOf,
  secretLabel,
  SecretNames,
} from "./secrets.ts";
export { createSourceMap, type SourceMap } from "./source_map.ts";
export { duration, float, literal, type Names, size } from "./values.ts";
export { writeTemplate } from "./write_template.ts";
