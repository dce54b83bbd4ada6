import { createContext } from "preact";
import type { ContextRole } from "../../core/base/mod.ts";
import type { ClusterEvents } from "./api/cluster_events.ts";
import type { ClusterOverview } from "./api/types.ts";
import type { Route } from "./routes.ts";

/** The context that all components share. */
export interface AppState {
  readonly events: ClusterEvents;
  readonly route: Route;
  /** The cluster overview. Absent until the first response. */
  readonly board?: ClusterOverview;
  /** False while the agent is unreachable and the page shows stale data. */
  readonly isLive: boolean;
  /** Whether the actions of a role are shown. A wall display shows none. */
  offers(role: ContextRole, namespace?: string): boolean;
  /** Whether buttons that make changes are enabled. */
  readonly canAct: boolean;
  /** Navigates to another page of the dashboard. */
  navigate(address: string): void;
  /**
   * Updates the URL's query parameters; `undefined` removes a parameter.
   *
   * With `isTyped`, replaces the current history entry, so that the back button does not step through each keystroke.
   */
  setParams(chosen: Readonly<Record<string, string | undefined>>, isTyped?: boolean): void;
}

export const AppContext = createContext<AppState>(undefined as unknown as AppState);
