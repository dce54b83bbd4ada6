/**
 * Editor features for TOSCA files: completion and hover (`LanguageService`), references, outline and quick fixes.
 *
 * Documents may be very long or have syntax errors, so each request analyses only a small excerpt around the cursor.
 */
export type { Candidate, CandidateKind } from "./candidate.ts";
export { type EditedFile, type EditorContext, openContext } from "./context.ts";
export { type Edit, fixFor, type OfferedFix } from "./fixes.ts";
export {
  type Completion,
  type CompletionItem,
  type HoverInfo,
  LanguageService,
} from "./language_service.ts";
export { changeNodeBlocks, findNodeBlocks, type NodeBlocks } from "./node_blocks.ts";
export { type NameUse, usesOf } from "./uses.ts";
export { type OutlineEntry, outlineOf } from "./outline.ts";
