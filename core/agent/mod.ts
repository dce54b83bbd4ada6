/**
 * What runs on each host: observe, plan, act, report; and the use cases that the API calls.
 *
 * The agent decides nothing that a plan does not say, and touches the world through `ports/` alone. A request becomes a
 * draft and is written (`deploy/`), and a pass over the service (`reconcile/`) makes the host so. A plan that is printed and
 * one that is carried out come from the same questions to plugins (`host_plan/`) about the same items (`items/`).
 *
 * `docs/architecture.md` has a row for each room, and `scripts/rooms.ts` what each may import.
 *
 *     await seedCluster(ports, options, { name: "home", address: "127.0.0.1" }, embedded);
 *     const agent = await createAgent(ports, options, toscaLanguage());
 *     await Promise.all([agent.run(signal), serve(agent.useCases)]);
 */
export { createAgent } from "./create_agent.ts";
export type { EvaluationPlace } from "./service/evaluation.ts";
export type { Language, ProfileFiles } from "./packages/language.ts";
export type { CopyRequest } from "../copy/mod.ts";
export { copyParts } from "./data/copy_parts.ts";
export { toscaLanguage } from "./packages/tosca_language.ts";
export { builtInDigest } from "./packages/built_in.ts";
export { beatMeanwhile } from "./fencing/beat_meanwhile.ts";
export { bootCharacters } from "./hosts/tell_absence.ts";
export { joinCluster, type JoinOptions } from "./hosts/join.ts";
export { lockHost } from "./hosts/lock_host.ts";
export { chooseOwnAddress } from "./hosts/own_address.ts";
export { checkMachine } from "./hosts/own_machine.ts";
export { checkSeed, seedCluster, type Seeded, seedingNote } from "./hosts/seed.ts";
export type { Agent } from "./agent.ts";
export type { AgentOptions, AgentPorts, Embedded, SeedOptions } from "./context/agent_ports.ts";
export {
  type BackupAnswer,
  type BackupRequest,
  type HostPlanRequest,
  type MoveStep,
  type PeerAddress,
  type Peers,
  type PeerUseCases,
  unreachablePeers,
} from "./members/peers.ts";
export type { Hint, MemberFacts, Membership } from "./members/membership.ts";
export type {
  HostServices,
  LoadedPlugin,
  ObservedFiles,
  ObservedProcesses,
  PluginAnswer,
  PluginInvoker,
  PluginRequest,
  PluginSource,
} from "./plugins/mod.ts";
export { HostTrust, openTrust, type TrustOwner } from "./security/mod.ts";
export { joinByToken, type JoinDoor, type TokenJoin } from "./hosts/join_by_token.ts";
export { rejoinWithKeys } from "./hosts/rejoin_with_keys.ts";
export type * from "./security/trust_use_cases.ts";
export type { TypeDetail, TypeKind, TypeSummary, ValueDefinition } from "../tosca/mod.ts";
export type * from "./use_cases.ts";
export type * from "./service_use_cases.ts";
export type * from "./hosts/host_use_cases.ts";
export type * from "./jobs/job_use_cases.ts";
export type * from "./jobs/views.ts";
export type * from "./moving/data_use_cases.ts";
export type * from "./packages/package_use_cases.ts";
export type { EventType } from "./context/happenings.ts";
export type * from "./context/progress.ts";
export type { HostControl } from "./context/host_control.ts";
export type * from "./reboots/reboot_use_cases.ts";
export type * from "./deploy/requests.ts";
export type { FolderChange, FolderUseCases, FolderView } from "./deploy/folders.ts";
export type * from "./alerts/alert_use_cases.ts";
export type * from "./backups/backup_use_cases.ts";
export type { CertificateUseCases, CertificateView } from "./certificates/tell_certificates.ts";
export type * from "./board/views.ts";
export { type RestoredState, restoreState } from "./recovery/restore_state.ts";
export type * from "./recovery/state_backup_use_cases.ts";
export type * from "./hosts/views.ts";
export type * from "./hosts/rehearsal_views.ts";
export type * from "./inspect/views.ts";
export type * from "./members/attach.ts";
export type { BackupResult, UpkeepAnswer, UpkeepRequest } from "./members/upkeep_requests.ts";
export type { MetricFamily } from "./metrics/family.ts";
export type { MetricsTargets } from "./metrics/targets.ts";
export type { InstanceDoors, MakeDoors } from "./mesh/mesh_sockets.ts";
export type * from "./mesh/mesh_use_cases.ts";
export { ProposalRefused } from "./deploy/proposal_refused.ts";
export type * from "./moving/requests.ts";
export type * from "./packages/views.ts";
export type * from "./runs/requests.ts";
export type * from "./service/views.ts";
export type * from "./stories/views.ts";
export { checkShare } from "./hosts/check_share.ts";
