import type { StateEvent } from "../store/mod.ts";
import type { FolderUseCases } from "./engine/deploy/folders.ts";
import type { BackupUseCases } from "./features/data/backups/views.ts";
import type { DataUseCases } from "./features/data/moves/data_use_cases.ts";
import type { HostUseCases } from "./features/hosts/admin/host_use_cases.ts";
import type { ClusterStatus } from "./features/hosts/admin/views.ts";
import type { RebootUseCases } from "./features/hosts/reboots/views.ts";
import type { StateBackupUseCases } from "./features/recovery/state_views.ts";
import type { CertificateUseCases } from "./features/security/certificates/tell_certificates.ts";
import type { TrustUseCases } from "./features/security/trust/views.ts";
import type { AlertUseCases } from "./features/status/alerts/views.ts";
import type { StoryFilter, StoryView } from "./features/status/event_summaries/views.ts";
import type {
  AgentStatus,
  EventFilter,
  Explanation,
  FoundService,
  NamespaceView,
} from "./features/status/inspect/views.ts";
import type { MetricsOptions } from "./features/status/metrics/metrics_desk.ts";
import type { MetricsTargets, TargetKind } from "./features/status/metrics/targets.ts";
import type { JobUseCases } from "./features/tasks/jobs/job_use_cases.ts";
import type { MetricFamily } from "./runtime/context/metric_family.ts";
import type { ServiceUseCases } from "./service_use_cases.ts";
import type { BoardView, DoctorFinding } from "./services/overview/views.ts";
import type { PackageUseCases } from "./services/packages/package_use_cases.ts";

/**
 * What an agent does for people: the API calls these and nothing else.
 *
 * Every failure is a thrown `ProblemError`, or problems inside the answer where several can come at once.
 */
export interface UseCases {
  readonly services: ServiceUseCases;
  readonly folders: FolderUseCases;
  /** What services have written. */
  readonly data: DataUseCases;
  readonly backups: BackupUseCases;
  readonly stateBackups: StateBackupUseCases;
  /** What is to end, and runs when it is due or asked for. */
  readonly jobs: JobUseCases;
  readonly hosts: HostUseCases;
  readonly reboots: RebootUseCases;
  /** Templates, profiles and plugins that are registered, and the types in them. */
  readonly packages: PackageUseCases;
  /** Who may speak in the cluster. */
  readonly trust: TrustUseCases;
  readonly alerts: AlertUseCases;
  readonly certificates: CertificateUseCases;

  /** How this agent is. It answers while the shared state does not. */
  status(): Promise<AgentStatus>;
  doctor(): Promise<DoctorFinding[]>;

  cluster(): Promise<ClusterStatus>;
  /** All services on all hosts at one look, and what a person has to fix. */
  board(): Promise<Omit<BoardView, "role">>;
  /** What a monitoring system collects of this agent. It answers while the shared state does not. */
  metrics(options: MetricsOptions): Promise<MetricFamily[]>;
  /** Where a monitoring system finds the agents, or the metrics of services. */
  metricsTargets(kind: TargetKind): Promise<MetricsTargets[]>;
  namespaces(): Promise<NamespaceView[]>;
  /** Explains a service or an instance, by its name. */
  why(name: string, namespace: string): Promise<Explanation>;
  /** Looks at something that runs on this host and belongs to no service, by the name of its unit or container. */
  found(name: string): Promise<FoundService>;
  events(filter: EventFilter): Promise<StateEvent[]>;
  /** Tells events in a few sentences, newest first: those of one cause are one story. */
  stories(filter: StoryFilter): Promise<StoryView[]>;
  /** Yields the events of all hosts as they happen, and first those since `after`, the id of one. */
  watchEvents(filter: EventFilter, signal: AbortSignal): AsyncIterable<StateEvent>;
}
