/**
 * The plugin contract: `Request` and `Response`, the host functions, and the `Manifest` with a plugin's permissions.
 *
 * This module does no I/O. The agent invokes plugins, and `platform/extism/` runs their code. All data from a plugin is
 * validated strictly: an invalid value is rejected, never replaced with a default.
 */
export {
  optional,
  readInteger,
  readList,
  readMap,
  readOneOf,
  readText,
  readTexts,
  ShapeError,
} from "./_shape.ts";
export { classifyCommand, isCommandAllowed } from "./classify_command.ts";
export {
  type BootNeeds,
  type ContractVersion,
  contractVersions,
  type HostFacts,
  type HostFunctionInputs,
  type HostFunctionOutputs,
  type HostPaths,
  type Item,
  type ItemArtifact,
  type ItemOperation,
  type ItemResponse,
  type PeerHost,
  type Phase,
  type Relation,
  type Request,
  type Response,
  type SeenInstance,
  type StepHeader,
  type TimedLines,
  type Verb,
} from "./contract.ts";
export { type DriftFault, type DriftReport, readDriftReport } from "./drift_report.ts";
export { appendsStep, type HostFunctionName, hostFunctionNames } from "./host_functions.ts";
export type { CommandKind, CommandRule, HostRequirement, Manifest } from "./manifest.ts";
export {
  bridgePrefixes,
  directChecks,
  engineDatabase,
  firewallPrograms,
  hasTrait,
  imageBuilder,
  imageTraitOf,
  isBridged,
  localPlugins,
  managesItsNetwork,
  passiveTypes,
  pluginSecretOf,
  removalWrappers,
  staysInUnit,
} from "./node_traits.ts";
export { isPlainPath, type PathMatch, PathPatterns } from "./path_patterns.ts";
export { type HostCall, lastingMsMax, readHostCall } from "./read_host_call.ts";
export { isPluginName, readManifest } from "./read_manifest.ts";
export { readResponse } from "./read_response.ts";
