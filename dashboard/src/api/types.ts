/** The types of the agent's API responses. The dashboard imports them from `core/` only through this file. */
export type { Problem, ServiceRef } from "../../../core/base/mod.ts";
export type {
  BoardHost,
  BoardService,
  BoardView,
  CauseView,
  ConnectionView,
  DeployAnswer,
  DoctorFinding,
  GenerationView,
  HostDetail,
  InstanceView,
  LogLine,
  PlanView,
  Progress,
  RehearsalView,
  SavedPlan,
  ServiceDetail,
  ServiceOptions,
  State,
  StoryView,
} from "../../../core/api/mod.ts";
