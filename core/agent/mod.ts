/**
 * The agent runs on each host. It reconciles the host with the desired state, reports status, and implements the API's
 * handlers.
 *
 * The agent is a kernel of three layers, and features that plug into the kernel. All I/O goes through `ports/`. From
 * the bottom up:
 *
 * - `runtime/`: the controller runner, membership, the heartbeat and fencing.
 * - `services/`: packages, plugins, and the read models of services.
 * - `engine/`: deploys and the reconciler. It defines `Feature` and `ReconcileHooks`.
 * - `features/`: one folder for each feature. `create_agent.ts` lists them.
 *
 * Call `seedCluster` or `joinCluster` once per host, then `createAgent` and `Agent.run`.
 */
export { createAgent } from "./create_agent.ts";
export type { EvaluationPlace } from "./services/state/evaluation.ts";
export type { Language, ProfileFiles } from "./services/packages/language.ts";
export type { CopyRequest } from "../copy/mod.ts";
export { copyParts } from "./features/data/directories/copy_parts.ts";
export { toscaLanguage } from "./services/packages/tosca_language.ts";
export { builtInDigest } from "./services/packages/built_in.ts";
export { heartbeatDuringUpgrade } from "./runtime/fencing/upgrade_heartbeat.ts";
export { bootIdPrefixLength } from "./runtime/members/boot_id.ts";
export { joinCluster, type JoinOptions } from "./features/hosts/enrollment/join.ts";
export {
  openIdentity,
  refuseDuplicate,
  waitInQuarantine,
} from "./features/hosts/identity/admission.ts";
export { isDuplicateHost } from "./features/hosts/identity/quarantine.ts";
export { lockHost } from "./features/hosts/enrollment/lock_host.ts";
export { findCurrentAddress } from "./features/facts/current_address.ts";
export { checkMachine } from "./features/hosts/enrollment/host_identity.ts";
export {
  checkSeed,
  seedCluster,
  type Seeded,
  seedMarkerPath,
} from "./features/hosts/enrollment/seed.ts";
export type { Agent } from "./agent.ts";
export type {
  AgentOptions,
  AgentPorts,
  Embedded,
  SeedOptions,
} from "./runtime/context/agent_ports.ts";
export {
  type BackupAnswer,
  type BackupRequest,
  type HostPlanRequest,
  type MoveStep,
  type PeerHandlers,
  type Peers,
  unreachablePeers,
} from "./runtime/members/peers.ts";
export type { Hint, MemberFacts, Membership, PeerAddress } from "./runtime/members/membership.ts";
export { HostTrust, openTrust } from "./features/security/trust/host_trust.ts";
export type { TrustOwner } from "./features/security/trust/credential_files.ts";
export {
  joinByToken,
  type JoinClient,
  type TokenJoin,
} from "./features/hosts/enrollment/join_by_token.ts";
export { rejoinWithKeys } from "./features/hosts/enrollment/rejoin_with_keys.ts";
export type * from "./features/security/trust/views.ts";
export type { TypeDetail, TypeKind, TypeSummary, ValueDefinition } from "../tosca/mod.ts";
export type * from "./features/tasks/jobs/views.ts";
export type { EventType } from "./runtime/context/events.ts";
export type * from "./runtime/context/progress.ts";
export type { HostControl } from "./runtime/context/host_control.ts";
export type * from "./features/hosts/reboots/views.ts";
export type * from "./engine/deploy/requests.ts";
export type { FolderChange, FolderView } from "./engine/deploy/folders.ts";
export type * from "./features/status/alerts/views.ts";
export type * from "./features/data/backups/views.ts";
export type { CertificateView } from "./features/security/certificates/certificate_status.ts";
export type * from "./services/overview/views.ts";
export { listLocalBackups } from "./features/recovery/state_archive.ts";
export { type OtherHosts, requireStateUnused } from "./features/recovery/state_users.ts";
export { type RestoredState, restoreState } from "./features/recovery/restore_state.ts";
export type * from "./features/confinement/views.ts";
export type * from "./features/recovery/views.ts";
export type * from "./features/hosts/admin/views.ts";
export type * from "./features/hosts/rehearsal/views.ts";
export type * from "./features/status/inspect/views.ts";
export type * from "./runtime/members/attach.ts";
export type {
  BackupResult,
  UpkeepAnswer,
  UpkeepRequest,
} from "./runtime/members/maintenance_requests.ts";
export type { MetricFamily } from "./runtime/context/metric_family.ts";
export type { MetricsTargets } from "./features/status/metrics/targets.ts";
export type { CreateSocketServer, InstanceSocketServer } from "./features/mesh/mesh_sockets.ts";
export type * from "./features/mesh/mesh_api.ts";
export { ProposalRefused } from "./engine/deploy/proposal_refused.ts";
export type * from "./features/data/moves/requests.ts";
export type * from "./services/packages/views.ts";
export type * from "./features/tasks/runs/requests.ts";
export type * from "./services/state/views.ts";
export type * from "./features/status/event_summaries/views.ts";
export { missingDataWarnings } from "./features/hosts/enrollment/missing_data_warnings.ts";
export { checkShare } from "./features/hosts/enrollment/check_share.ts";
export { type ApiHandlers, declarations } from "./operations.ts";
export type { Access, Permissions, Scope } from "./runtime/api/access.ts";
export type { AnyOperation, CallContext, RequestOf } from "./runtime/api/operation.ts";
export { refOf } from "./runtime/api/operation.ts";
export { failure, type Infer, jsonObject } from "./runtime/api/schemas.ts";
export { copyRequest } from "./features/data/moves/requests.ts";
export { runStep } from "./engine/execute/effects.ts";
export { forgetClusterCommand } from "./runtime/context/forget.ts";
export type * from "./features/state_move/views.ts";
export type { InstanceUsage, UsageView } from "./runtime/members/usage.ts";
