/**
 * How an agent is spoken to: the operations, their typed client, and what problems mean for whoever asked.
 *
 * The serving side has a door of its own, `server/mod.ts`, because it loads what a client does not need. Neither side
 * opens a socket: `platform/` does.
 *
 *     const client = new Client(connection);
 *     const services = await client.call("services", { query: {} });
 */
export type {
  AddedHost,
  AgentStatus,
  AuditEntry,
  BackupOptions,
  BackupOutcome,
  BackupResult,
  BackupView,
  BoardCopies,
  BoardHost,
  BoardService,
  BoardView,
  CauseView,
  CertificateView,
  ClusterStatus,
  ConnectionView,
  ContextAnswer,
  DataView,
  DeployAnswer,
  DeployRequest,
  DoctorFinding,
  EjectAnswer,
  EventFilter,
  EventType,
  Explanation,
  FolderView,
  FoundService,
  GenerationView,
  HostAnswer,
  HostChange,
  HostDetail,
  HostView,
  InstanceView,
  JobRunView,
  JobView,
  KeysView,
  NamespaceView,
  PackageDetail,
  PackageView,
  PlannedChange,
  PlanView,
  Progress,
  PurgeDataAnswer,
  PurgeDataFilter,
  RebootView,
  Receiver,
  ReceiverView,
  RegisterAnswer,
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
  StoryView,
  TokenView,
  TypeDetail,
  TypeKind,
  TypeSummary,
  Upload,
  ValueDefinition,
} from "../agent/mod.ts";
export type { TerminalSize } from "../ports/mod.ts";
export { type AgentPathOptions, type AgentPaths, agentPaths } from "./agent_paths.ts";
export { attachThrough } from "./attach_through.ts";
export { copyThrough } from "./copy_through.ts";
export { type ChangedLine, changedLines } from "./changed_lines.ts";
export { Client, type Connection, type ExecStreams } from "./client.ts";
export { LogMemory } from "./log_memory.ts";
export { hasPlaceOf, isLogPlace } from "./log_places.ts";
export {
  addressOf,
  type OperationKind,
  type OperationName,
  operations,
  type OperationShape,
} from "./operations.ts";
export { effectTexts } from "./effect_text.ts";
export { exitCodeOf, type ProblemKind, problemKind, statusOf } from "./problem_kind.ts";
export { ProblemsError, toProblems } from "./problems_error.ts";
export type { AnswerOf, InputOf } from "./operation_types.ts";
export { type LogLine, typeKinds } from "./views.ts";
