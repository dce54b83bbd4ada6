/**
 * The TOSCA 2.0 processor (OASIS Standard, July 2025): compiles TOSCA files to a Clout and reports all problems.
 *
 * `compile/` drives the phases:
 *
 * 1. `read/` parses the grammar.
 * 2. `resolve/` loads imports and resolves names and types.
 * 3. `check/` and `functions/` check and evaluate values.
 * 4. `nodes/` and `requirements/` build the representation graph.
 * 5. `write/` converts the graph to a Clout.
 *
 * The processor has no knowledge of hosts and runs no operations. Each error is reported once, at its cause, and does
 * not abort processing.
 *
 *     const { value, problems } = await compile({ files, entry: "shop.yaml", profiles, inputs: { replicas: 3 } });
 */
export type { ArtifactFile, FindArtifact } from "./nodes/artifact_files.ts";
export {
  compile,
  type CompileOptions,
  type CompileRequest,
  importedProfiles,
  validate,
  type ValidationSummary,
} from "./compile/run.ts";
export {
  explain,
  type Explanation,
  type NodeExplanation,
  type TemplateExplanation,
} from "./compile/explain.ts";
export {
  type ArchiveMember,
  type ArchiveSource,
  listTar,
  openArchive,
  openArchiveFrom,
  type OpenedArchive,
  openFolder,
  otherDefinitions,
  unpackArchive,
} from "./csar/mod.ts";
export {
  type CandidateKind,
  changeNodeBlocks,
  type Completion,
  type Edit,
  type EditedFile,
  findNodeBlocks,
  fixFor,
  type HoverInfo,
  LanguageService,
  type NameUse,
  type NodeBlocks,
  type OfferedFix,
  openContext,
  type OutlineEntry,
  outlineOf,
  usesOf,
} from "./editor/mod.ts";
export { bindCalls, type BindingContext } from "./functions/bind_calls.ts";
export { type AttributeSource, evaluateValue, type Evaluation } from "./functions/runtime.ts";
export {
  findProfiles,
  memoryFiles,
  type ProfileSource,
  type SourceFiles,
} from "./resolve/source_files.ts";
export { ToscaFileCache, type ToscaFileCacheOptions } from "./resolve/tosca_file_cache.ts";
export { toDot, toMermaid } from "./show/dot.ts";
export { toPucciniClout } from "./show/puccini.ts";
export { toSvg } from "./show/svg.ts";
export { describeTypes, listTypes } from "./types/catalog.ts";
export type { TypeSources } from "./types/sources.ts";
export { describeInputs } from "./types/inputs.ts";
export {
  type CapabilityView,
  type InputDefinition,
  type InterfaceView,
  type RequirementView,
  type TypeDetail,
  type TypeKind,
  typeKinds,
  type TypeSummary,
  type ValueDefinition,
} from "./types/views.ts";
