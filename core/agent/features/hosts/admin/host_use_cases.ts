import type { Asking } from "../../../runtime/context/progress.ts";
import type { RehearsalRequest, RehearsalView } from "./rehearsal_views.ts";
import type { HostAnswer, HostChange, HostDetail, HostView } from "./views.ts";

/** What an agent does with the hosts of its cluster. */
export interface HostUseCases {
  list(): Promise<HostView[]>;
  /** By id or name. */
  get(host: string): Promise<HostDetail>;
  /** Labels, cordons or drains a host. A drained host is cordoned too, and what is on it is placed elsewhere at once. */
  change(host: string, change: HostChange & Asking): Promise<HostAnswer>;
  /** Gives up a host that does not live: its claims are freed, and what was on it is placed elsewhere. */
  lose(host: string, asking?: Asking): Promise<HostAnswer>;
  /** Removes what is kept of a host that does not live and on which nothing is placed. */
  remove(host: string, asking?: Asking): Promise<void>;
  /** Tells what would become of services if hosts were gone, drained or new. Nothing is changed. */
  rehearse(request: RehearsalRequest): Promise<RehearsalView>;
}
