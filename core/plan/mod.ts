/**
 * The planner. All functions are pure: a plan is a value that can be printed, compared and saved, and `agent/` executes
 * the plan.
 *
 * - `service/`: `planService` turns a graph and a host inventory into a `ServicePlan`.
 * - `instances/`: expands nodes into instances, and resolves their relationships.
 * - `placement/`: chooses a host and claims for each instance.
 * - `steps/`: `Step`, and `arrangeHostPlan`, which orders the steps of one host.
 * - `impact/`: `computeImpact`, which compares what users depend on before and after a change.
 * - `graph/`, `policies/`: read and validate node types and policies.
 * - `schedules/`: systemd calendar expressions for jobs and backups.
 * - `runtime/`: decisions for running services, such as failover, rolling updates and workflow progress.
 */
export { markDowntime, markInterruptions, restartingInPlace } from "./service/downtime.ts";
export { restoreHold } from "./instances/volume_restores.ts";
export { type BackupRule, type BackupTool, hasBackups, readBackups } from "./policies/backups.ts";
export { withCertificateChanges } from "./service/certificate_changes.ts";
export {
  type CertificateSettings,
  certificateSettingsOf,
  certificatesIn,
  isCertificate,
  isChallengePort,
  type NamedCertificate,
} from "./graph/certificates.ts";
export { type Calendar, parseCalendar, zoneNamed } from "./schedules/calendar.ts";
export { nextTimeWithoutGaps } from "./schedules/clock_changes.ts";
export { countTimes, isEverDue, nextTime } from "./schedules/calendar_times.ts";
export { type ControlRule, readControls } from "./policies/control.ts";
export { arrangeHostPlan } from "./steps/arrange_host_plan.ts";
export { planDigest, type WholePlan } from "./service/plan_digest.ts";
export type { Claim, ClaimWanted, Instance, Move, Stopped, Want } from "./instances/instance.ts";
export type { Handover, HandoverPort } from "./instances/handover.ts";
export { isVisibleTo, nodesServedBy } from "./instances/instance.ts";
export { isSuperseded } from "./instances/superseded_data.ts";
export { promoteSurges, replicaOfSlot, slotOf, slotsFor, slotsOn } from "./instances/slots.ts";
export {
  hasLocalData,
  orderSetting,
  stopFirstWarning,
  surgeNodesOf,
  withNested,
} from "./instances/surges.ts";
export { durationMs } from "./graph/values.ts";
export { exclusiveWaitMs, fenceMs, isExclusive, whyNotExclusive } from "./runtime/exclusive.ts";
export {
  type EachHostCandidate,
  failoverCandidates,
  hostLocalNodes,
  isImmovable,
  needsEachHostReplan,
  nodesOnEachHost,
} from "./instances/each_host.ts";
export { whyNotSelected } from "./placement/eligibility.ts";
export { optionalReplicasKey, readPolicies } from "./policies/placement_policies.ts";
export {
  type ExternalNode,
  externalNodeOf,
  externalNodesIn,
  isOpenToServices,
  relativeName,
  resolveName,
  resolvePart,
} from "./graph/external_nodes.ts";
export {
  serverNodeOf,
  serverNodes,
  serversByName,
  servesOtherServices,
} from "./graph/server_nodes.ts";
export {
  accountNameOf,
  grantedNamespaces,
  isGranted,
  type OfferedAccount,
  offeredAccounts,
} from "./policies/offers.ts";
export {
  type Copies,
  copiesOf,
  describeCopies,
  replacementCommands,
} from "./policies/replication.ts";
export {
  type FailoverDuty,
  failoverDuty,
  type FailoverInput,
  takeoverOrder,
  takeoverRank,
} from "./runtime/failover.ts";
export {
  contentKind,
  type HeldData,
  type HeldDirectory,
  isDirectoryNode,
  isMountedByService,
  isSharedVolume,
  mayHoldData,
  mountedType,
  needsFileSystem,
  newestByUser,
} from "./instances/held_data.ts";
export { insideEdges, isInside, outermost } from "./graph/inside.ts";
export { hashText } from "./placement/hash.ts";
export { followsOf, isExistingUnit, isProgram, isWorkload } from "./graph/node_kinds.ts";
export { lacksReplicas, minimumReplicas } from "./instances/instantiate.ts";
export {
  type HeldClaim,
  type HostInventory,
  hostName,
  isDownOrLeft,
  type Machine,
  type Resources,
  type UnmetRequirement,
} from "./placement/inventory.ts";
export {
  hasFronts,
  hasSites,
  isSitePort,
  servesSites,
  type ServiceSite,
  siteFeaturesOf,
  sitesIn,
  siteUrlsIn,
} from "./graph/sites.ts";
export { siteAliases } from "./graph/site_aliases.ts";
export { requestsOf } from "./graph/resources.ts";
export {
  compareInstanceIds,
  escapeName,
  instanceId,
  parseItemName,
  partsOfInstanceId,
  resourceName,
  sliceOf,
} from "./instances/names.ts";
export { type DirectoryDisposal, keepData, removedDirectories } from "./steps/keep_data.ts";
export { targetOf, targetsAllReplicas } from "./instances/links.ts";
export {
  hasOperations,
  isAutomatic,
  isScripted,
  isTeardown,
  operationSide,
  runsAtDeploy,
} from "./graph/operations.ts";
export { dependencyType, type Ordered, topologicalOrder } from "./graph/dependency_order.ts";
export {
  type IsolationRule,
  readRunningRules,
  type RestartRule,
  ruledProperties,
  stoppedByPolicy,
} from "./policies/restart_and_isolation.ts";
export { planService } from "./service/plan_service.ts";
export { type ServiceHostUsage, sumUsage, usageByHost } from "./placement/host_usage.ts";
export type { Handovers, Released, Replaced } from "./steps/removal_order.ts";
export type {
  HostPlan,
  InstanceChange,
  Interruption,
  PluginBinding,
  RestoredData,
  ServicePlan,
  ServicePlanInput,
  StayingDirectory,
  Wait,
} from "./service/service_plan.ts";
export {
  type ArtifactSource,
  type Effect,
  type EndEffect,
  type ExecEffect,
  isLongDownload,
  isLongRunning,
  type RemoveEffect,
  type ResourceId,
  type SecretSource,
  type SpawnEffect,
  type Step,
  stepText,
  type WriteEffect,
} from "./steps/step.ts";
export {
  ineffectiveScaleProblems,
  type ScalableNode,
  scalableNodes,
  type Scale,
} from "./instances/scale.ts";
export { hasTimes, scheduleOf } from "./schedules/schedule.ts";
export { clockChangeProblems } from "./schedules/schedule_checks.ts";
export {
  isEnded,
  progressOf,
  type RunActivity,
  type RunProgress,
  type RunStep,
  type RunTask,
  tasksOf,
  type TaskState,
  triggerEventOf,
} from "./runtime/workflow_progress.ts";
export { formatRequester, stoppedBy, type StopRequests } from "./instances/stopped.ts";
export { Targets } from "./instances/targets.ts";
export { withImpliedChanges } from "./service/implied_changes.ts";
export { batchKey, joinSteps, splitIntoBatches } from "./steps/batching.ts";
export {
  maxUnavailable,
  readUpdateRules,
  rollingUpdateWait,
  type UpdatePeer,
  type UpdateRule,
} from "./runtime/rolling_update.ts";
export { isAbout, isPlacementFailure } from "./placement/placement_problems.ts";
export type { PlacementNeeds } from "./placement/make_units.ts";
export { hostZone, setHostZone, toLocal } from "./schedules/time_zone.ts";
export { withStorage } from "./graph/storage.ts";
export { overlaps } from "./placement/subnets.ts";
export { isElastic, subnetClaim } from "./policies/elastic_networks.ts";
export { kernelArchitecture } from "./graph/machines.ts";
export { packageRequirements, whyNotPackage } from "./graph/packages.ts";
export { spansHosts } from "./policies/single_host.ts";
export type { HostShare } from "./placement/inventory.ts";
export { mayBeOnShare } from "./policies/shared_directories.ts";
export { withQualifiedReferences } from "./graph/inner_references.ts";
export { withApplicableTargets } from "./policies/substituted_targets.ts";
export { portsClaimedBy, portsHeldBy } from "./instances/ports.ts";
export { isTrusted } from "./graph/trusted.ts";
export { computeImpact, type Impact } from "./impact/impact.ts";
export { type ImpactEntry, impactKinds } from "./impact/entries.ts";
export type { Rollout } from "./impact/downtime_impact.ts";
export type {
  DirectoryFact,
  DirectoryUser,
  Facts,
  FactsChange,
  Need,
  PortFact,
  ProgramFact,
  Provision,
  RouteFact,
} from "./impact/facts.ts";
export { pathWordsIn } from "./impact/path_words.ts";
export { coversPath } from "./impact/site_impact.ts";
export { isSingleCopy } from "./instances/single_copy.ts";
