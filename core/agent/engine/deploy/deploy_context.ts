import type { Listeners } from "../../services/claims/listeners.ts";
import type { PlanContext } from "../host_plan/plan_context.ts";
import type { ServiceSummaries } from "../../services/state/summaries.ts";

/** An agent's parts, with those that a change of a service needs. */
export interface DeployContext extends PlanContext {
  /** What listens on this host. */
  readonly listeners: Listeners;
  readonly summaries: ServiceSummaries;
}
