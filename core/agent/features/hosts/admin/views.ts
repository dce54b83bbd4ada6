import type { Problem, ServiceRef } from "../../../../base/mod.ts";
import type { HostSpec } from "../../../../store/mod.ts";
import type { CauseView } from "../../../services/overview/views.ts";
import type { PlanView, SavedPlan } from "../../../engine/deploy/requests.ts";
import type { ToldLoad } from "../../../runtime/members/host_load.ts";
import type { InstanceView, ServiceView } from "../../../services/state/views.ts";

export interface HostView extends HostSpec {
  readonly liveness: "alive" | "suspect" | "dead" | "left";
  /** Its agent has said that it restarts, and is waited for: its programs run on there. */
  readonly restarting?: boolean;
  readonly instances: number;
  readonly claims: readonly { readonly claim: string; readonly holder: string }[];
  readonly labels: Readonly<Record<string, string>>;
  readonly cordoned: boolean;
  readonly drained: boolean;
  readonly lost?: boolean;
  /** How busy it is; absent where it is down, or does not say it, as hosts of earlier versions. */
  readonly load?: ToldLoad;
}

export interface HostDetail extends HostView {
  /** What runs there, or is to run or to go. */
  readonly placed: readonly InstanceView[];
}

/** What is to be different about a host; what is absent stays. A label that is null is taken away. */
export interface HostChange {
  readonly labels?: Readonly<Record<string, string | null>>;
  readonly cordoned?: boolean;
  readonly drained?: boolean;
  /** Of a drain: instances with data move with it, or stay with it. Where absent they stay, and the answer says so. */
  readonly data?: "move" | "leave";
  /** Only answers what would become of services. */
  readonly dryRun?: boolean;
  /** Plans that were answered before: refused when the change would do something else to services by now. */
  readonly plans?: readonly SavedPlan[];
}

export interface HostAnswer {
  readonly changed: boolean;
  readonly host: HostView;
  /** The services whose instances were placed again because of the change. */
  readonly services: readonly {
    readonly ref: ServiceRef;
    readonly generation: number;
    readonly changed: boolean;
    readonly problems: readonly Problem[];
  }[];
  /** Of a change that is only planned: what would become of each of these services. */
  readonly plans?: readonly PlanView[];
}

/** The cluster as a whole. */
export interface ClusterStatus {
  readonly id: string;
  readonly name: string;
  readonly mode: "system" | "user";
  readonly created: string;
  /** Degraded where a host or a service is not as it should be. */
  readonly phase: "ready" | "degraded";
  readonly hosts: readonly HostView[];
  readonly services: readonly ServiceView[];
  /** What is not as it should be, in sentences. */
  readonly notes: readonly string[];
  /** What a person has to fix, worst and newest first: of all that fails for the same reason one. */
  readonly causes: readonly CauseView[];
  /** Of the notes those that no cause explains. */
  readonly remarks: readonly string[];
}
