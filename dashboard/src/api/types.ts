/** The types of the agent's API responses. The dashboard imports them from `core/` only through this file. */
export type { Problem, ServiceRef } from "../../../core/base/mod.ts";
export type {
  CauseView,
  ClusterOverview,
  ConnectionView,
  DeployAnswer,
  DoctorFinding,
  EventSummaryView,
  GenerationView,
  HostDetail,
  InstanceView,
  LogLine,
  OverviewHost,
  OverviewService,
  PlanView,
  Progress,
  RehearsalView,
  SavedPlan,
  ServiceDetail,
  ServiceOptions,
  State,
} from "../../../core/api/mod.ts";
