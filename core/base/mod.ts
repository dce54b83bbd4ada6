/**
 * Utilities shared by all modules: `Problem` (the error type) and its codes, JSON values, names, paths, durations, text
 * formatting and `LruCache`.
 *
 * This module does no I/O and contains no orchestration logic.
 */
export { formatBytes, formatMemory } from "./bytes.ts";
export { assert, InvariantError, unreachable } from "./assert.ts";
export {
  type CapabilityFields,
  describeMissing,
  describeOlderAgent,
  hasCapability,
  missingCapabilitiesOf,
  olderAgentProblem,
  ownCapabilities,
  type PublishedCapability,
  refuseOlderAgent,
  requireCapability,
  supportsContract,
} from "./capabilities.ts";
export { mapConcurrently, waitAtMost } from "./concurrency.ts";
export { listOf } from "./list_of.ts";
export { nfsSetupLines, singleServerWarning } from "./nfs_setup.ts";
export { awaitedNames } from "./awaited_names.ts";
export { type ProblemCode, problemCodes } from "./codes/mod.ts";
export { formatDurationMs, parseDurationMs } from "./duration.ts";
export { formatEndpoint, parseEndpoint } from "./endpoint_text.ts";
export {
  contextModeOf,
  defaultModeOf,
  findEscapingLink,
  type FolderEntry,
  type FolderIndex,
  folderIndexName,
  folderKey,
  folderLimits,
  folderPatterns,
  folderType,
  isFolderKey,
  joinBytes,
  type PackedImage,
  sourceFolderType,
} from "./folders.ts";
export { fetchedPath, isEnvFile, privateFilesName } from "./package_paths.ts";
export { isMemoryFileSystem, isSharedFileSystem } from "./file_systems.ts";
export { Float } from "./float.ts";
export {
  compareStrings,
  type Json,
  type JsonObject,
  sameJson,
  stableJson,
  textsIn,
} from "./json.ts";
export {
  commonNamespace,
  defaultNamespace,
  describeOtherService,
  formatServiceRef,
  isDnsLabel,
  isSameService,
  namespaceOfName,
  type ServiceRef,
} from "./names.ts";
export { livenessText } from "./liveness.ts";
export {
  type InstancePhase,
  instancePhases,
  type ObservedPhase,
  type ServicePhase,
  servicePhases,
} from "./phases.ts";
export { lowerFirst, upperFirst } from "./lower_first.ts";
export { didYouMean, nearest } from "./nearest.ts";
export { containsAddress, isSubnet, parseIp } from "./parse_ip.ts";
export { absoluteParentOf, joinPath, normalPath, parentOf, relativePath } from "./paths.ts";
export {
  fail,
  formatProblem,
  hasErrors,
  isUnhandled,
  needsConfirmation,
  type Outcome,
  type Problem,
  problem,
  ProblemError,
  type ProblemParts,
  type Severity,
  toProblem,
} from "./problem.ts";
export { LruCache, type LruCacheLimits } from "./lru_cache.ts";
export {
  contextNamespacesMax,
  type ContextRole,
  contextRoles,
  coversNamespace,
  formatGrant,
  formatGrantOptions,
  type Grant,
  includesRole,
  isContextRole,
  isLimitable,
} from "./roles.ts";
export { hiddenValue, redactedCharactersMin, redactedText, Redactor } from "./redactor.ts";
export { shellLine, shellQuote } from "./shell_quote.ts";
export { passesThroughShell } from "./shell_variables.ts";
export {
  compareSites,
  formatSite,
  type InvalidSite,
  isWildcard,
  parseSite,
  type Site,
  siteUrl,
  wildcardOf,
} from "./sites.ts";
export { transientServiceCommand } from "./transient_service.ts";
export { parseLogins } from "./site_logins.ts";
export {
  type ConfiguredSite,
  configureSite,
  isOptionalFeature,
  missingFeatures,
  restrictionsOf,
  siteSettingNames,
  type SiteSettings,
} from "./site_settings.ts";
export { visibleLine, visibleText } from "./visible_text.ts";
export { formatPosition, formatWhere, type SourcePosition, type Where } from "./where.ts";
export { slotToEvict } from "./fair_eviction.ts";
export { type WaitCode, waitCodes, type WaitReason } from "./wait_reason.ts";
export { SharedRuns } from "./shared_runs.ts";
export { sourceVersion, versionFile } from "./version.ts";
export { SlotMap } from "./slot_map.ts";
export {
  generatedName,
  inComposeTerms,
  isCompose,
  policySetting,
  problemInComposeTerms,
  theTemplate,
} from "./compose_terms.ts";
export {
  asClause,
  asSentence,
  distinctMessages,
  joinMessages,
  type Message,
  message,
  messageOf,
  type MessagePart,
  partsOf,
  renderFields,
  setting,
  suggest,
  type SuggestedCommand,
  type SuggestionTarget,
  type WithParts,
  withParts,
} from "./message.ts";
export { composeNoteKeys } from "./compose_note_keys.ts";
export { Mutex } from "./mutex.ts";
export {
  ArchiveError,
  blockBytes,
  decodeName,
  readPaxRecords,
  readTarHeader,
  type TarHeader,
} from "./tar_header.ts";
export {
  escapeSpecifiers,
  quoteTmpfilesPath,
  quoteUnitArgument,
  quoteUnitWord,
  unitCommandLine,
} from "./unit_syntax.ts";
