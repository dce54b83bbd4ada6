/**
 * The planner. All functions are pure: a plan is a value that can be printed, compared and saved, and `agent/` executes
 * the plan.
 *
 * - `service/`: `planService` turns a graph and a host inventory into a `ServicePlan`.
 * - `instances/`: expands nodes into instances, and resolves their relationships.
 * - `placement/`: chooses a host and claims for each instance.
 * - `steps/`: `Step`, and `arrangeHostPlan`, which orders the steps of one host.
 * - `graph/`, `policies/`: read and validate node types and policies.
 * - `schedules/`: systemd calendar expressions for jobs and backups.
 * - `runtime/`: decisions for running services, such as failover, rolling updates and workflow progress.
 */
export { markAway } from "./away.ts";
export { type BackupRule, type BackupTool, hasBackups, readBackups } from "./backups.ts";
export { withCertificateChanges } from "./certificate_changes.ts";
export {
  certificatesIn,
  type CertificateWish,
  certificateWishOf,
  isCertificate,
  type NamedCertificate,
} from "./certificates.ts";
export { type Calendar, parseCalendar, zoneNamed } from "./calendar.ts";
export { nextTimeWithoutGaps } from "./calendar_shifts.ts";
export { countTimes, isEverDue, nextTime } from "./calendar_times.ts";
export { type ControlRule, readControls } from "./control.ts";
export { arrangeHostPlan } from "./arrange_host_plan.ts";
export { planDigest, type WholePlan } from "./plan_digest.ts";
export type { Claim, ClaimWanted, Instance, Move, Stopped, Want } from "./instance.ts";
export { durationMs } from "./values.ts";
export { exclusiveWaitMs, fenceMs, isExclusive, whyNotExclusive } from "./exclusive.ts";
export { type CopyHost, isCopyDue, mayBeTakenOver, nodesOnEachHost } from "./each_host.ts";
export { isOpenToServices, type OtherNode, otherNodesIn, standsFor } from "./elsewhere.ts";
export {
  type FailoverDuty,
  failoverDuty,
  type FailoverInput,
  takeoverOrder,
  takeoverRank,
  takeoverStepMs,
} from "./failover.ts";
export {
  contentKind,
  type HeldData,
  type HeldDirectory,
  isDirectoryNode,
  isMountedByService,
  mayHoldData,
  mountedType,
} from "./held_data.ts";
export { insideEdges, isInside, outermost } from "./inside.ts";
export { hashText } from "./hash.ts";
export { followsOf, isProgram, isWorkload } from "./workload.ts";
export { fewestCopies } from "./instantiate.ts";
export {
  type HeldClaim,
  type HostInventory,
  hostName,
  isAway,
  type Machine,
  type Resources,
} from "./inventory.ts";
export { requestsOf } from "./limits.ts";
export {
  compareInstanceIds,
  escapeName,
  instanceId,
  partsOfInstanceId,
  resourceName,
} from "./names.ts";
export { type DirectoryEnd, keepData, removedDirectories } from "./keep_data.ts";
export { leadsToAll, targetOf } from "./links.ts";
export { endOf, hasOperations, isRun } from "./operations.ts";
export { dependencyType, type Ordered, topologicalOrder } from "./order.ts";
export {
  type IsolationRule,
  readRunningRules,
  type RestartRule,
  ruledProperties,
  stoppedByPolicy,
} from "./running.ts";
export { planService } from "./plan_service.ts";
export { type HostShare, sharesOf, sumOfShares } from "./shares.ts";
export type { Released, Replaced } from "./release_last.ts";
export type {
  HostPlan,
  InstanceChange,
  Realisation,
  RestoredData,
  ServicePlan,
  ServicePlanInput,
  StayingDirectory,
  Wait,
} from "./service_plan.ts";
export {
  type ArtifactSource,
  type Effect,
  type EndEffect,
  type ExecEffect,
  isBringing,
  isLasting,
  type RemoveEffect,
  type ResourceId,
  type SecretSource,
  type SpawnEffect,
  type Step,
  stepText,
  type WriteEffect,
} from "./step.ts";
export { type ScalableNode, scalableNodes, type Scale } from "./scale.ts";
export { hasTimes, scheduleOf } from "./schedule.ts";
export { clockChangeProblems } from "./schedule_checks.ts";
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
} from "./run.ts";
export { askedBy, stoppedBy, type StopRequests } from "./stopped.ts";
export { Targets } from "./targets.ts";
export { changesToldBySteps } from "./told_by_steps.ts";
export { commonCommand, joinSteps, splitTogether } from "./together.ts";
export { readUpdateRules, type TurnPeer, type UpdateRule, whyNotYet } from "./turns.ts";
export { isAbout, isRefusal } from "./placement_problems.ts";
export type { PlacementNeeds } from "./units.ts";
export { hostZone, toLocal } from "./time_zone.ts";
export { withStorage } from "./storage.ts";
