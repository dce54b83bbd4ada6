/**
 * The agent's shared foundations: ports and options, the event bus, the event recorder and counters. `AgentContext`
 * bundles them.
 */
import type { ClusterSpec, LocalStore } from "../../../store/mod.ts";
import type { Fence } from "../fencing/fence.ts";
import type { Heartbeat } from "../fencing/heartbeat.ts";
import type { Isolation } from "../fencing/isolation.ts";
import type { LoadMeter } from "../fencing/load_meter.ts";
import type { StateLocation } from "../members/state_location.ts";
import type { MembersContext } from "../members/members_context.ts";
import type { AgentOptions, AgentPorts } from "./agent_ports.ts";
import type { Bus } from "./bus.ts";
import type { Recorder } from "./recorder.ts";
import type { Counters } from "./counters.ts";
import type { Redactors } from "./redactors.ts";
import type { Pauses } from "./pauses.ts";
import type { Mutex } from "../../../base/mod.ts";

/** The runtime layer's context, which every part of the agent can use. `ServicesContext` and `EngineContext` extend it. */
export interface AgentContext extends
  MembersContext,
  Pick<
    AgentPorts,
    "clock" | "files" | "logger" | "probes" | "processes" | "random" | "settings" | "stateFiles"
  > {
  readonly options: AgentOptions;
  readonly cluster: ClusterSpec;
  readonly own: LocalStore;
  readonly bus: Bus;
  readonly recorder: Recorder;
  /** Held while the automatic backups of the state are written or deleted. */
  readonly stateBackupLock: Mutex;
  readonly pauses: Pauses;
  readonly redactors: Redactors;
  readonly counters: Counters;
  readonly fence: Fence;
  readonly heartbeat: Heartbeat;
  /** Absent in most simulations. */
  readonly meter?: Pick<LoadMeter, "disks">;
  readonly isolation: Isolation;
  readonly stateLocation: StateLocation;
  /** Aborted when the agent stops. */
  readonly shutdown: AbortController;
}

/** Returns a wall time as RFC 3339. */
export function formatRfc3339(nowMs: number): string {
  return new Date(nowMs).toISOString();
}
