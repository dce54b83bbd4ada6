/**
 * The API client: the operation table, the typed client, and the mapping from problems to HTTP statuses and exit codes.
 *
 * The server is in `server/mod.ts`, because a client must not load its dependencies. Sockets are opened by `platform/`.
 */
export type {
  AddedHost,
  AuditEntry,
  BackupOptions,
  BackupOutcome,
  BackupResult,
  BackupView,
  CauseView,
  CertificateView,
  ClusterOverview,
  ClusterStatus,
  ConfinementView,
  ConnectionView,
  DataView,
  Dependents,
  DeployAnswer,
  DeployRequest,
  DoctorFinding,
  EjectAnswer,
  EventSummaryView,
  EventType,
  Explanation,
  FolderView,
  FoundService,
  GenerationView,
  HostAnswer,
  HostChange,
  HostDetail,
  HostView,
  InstanceUsage,
  InstanceView,
  IssuedContext,
  JobRunView,
  JobView,
  KeysView,
  NamespaceView,
  OverviewHost,
  OverviewService,
  PackageView,
  PlanView,
  Progress,
  PurgeDataFilter,
  RebootView,
  Receiver,
  RehearsalRequest,
  RehearsalView,
  RunView,
  SavedPlan,
  SecretView,
  ServiceDetail,
  ServiceOptions,
  ServiceView,
  State,
  StateBackupOutcome,
  StateMoveView,
  TokenView,
  TypeDetail,
  TypeKind,
  TypeSummary,
  Upload,
  UsageView,
  ValueDefinition,
} from "../agent/mod.ts";
export type { TerminalSize } from "../ports/mod.ts";
export { type AgentPaths, agentPaths } from "./agent_paths.ts";
export { attachThrough, callerHeader } from "./attach_through.ts";
export { copyThrough } from "./copy_through.ts";
export { changedLines } from "./changed_lines.ts";
export { Client, type Connection, type ExecStreams } from "./client.ts";
export { LogDeduplicator } from "./log_deduplicator.ts";
export { hasPlaceOf, isLogPlace } from "./log_positions.ts";
export { type OperationName, operations, type OperationShape } from "./operations.ts";
export { effectTexts } from "./effect_text.ts";
export { exitCodeOf, problemKind } from "./problem_kind.ts";
export { ProblemsError, toProblems } from "./problems_error.ts";
export type { AnswerOf, InputOf } from "./operation_types.ts";
export { type LogLine, typeKinds } from "./views.ts";
