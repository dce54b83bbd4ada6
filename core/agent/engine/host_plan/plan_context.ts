import type { DataContext } from "../../features/data/directories/data_context.ts";
import type { ExecuteContext } from "../execute/execute_context.ts";
import type { ItemsContext } from "../../services/items/items_context.ts";
import type { HostPlanner } from "./host_planner.ts";
import type { RecentAnswers } from "./recent_answers.ts";

/** An agent's parts, with those that plan for this host. */
export interface PlanContext extends ItemsContext, DataContext, ExecuteContext {
  readonly copies: DataContext["copies"];
  readonly staleFolders: DataContext["staleFolders"];
  readonly planner: HostPlanner;
  /** Asks plugins on a host on which there is nothing. */
  readonly freshPlanner: HostPlanner;
  /** What plugins answered this host's drafts a moment ago. */
  readonly recent: RecentAnswers;
}
