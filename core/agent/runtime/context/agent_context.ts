import type { Clock, Files, Logger, Probes, Processes } from "../../../ports/mod.ts";
import type { ClusterSpec, OwnStore } from "../../../store/mod.ts";
import type { MembersContext } from "../members/members_context.ts";
import type { AgentOptions } from "./agent_ports.ts";
import type { Bus } from "./bus.ts";
import type { Recorder } from "./recorder.ts";
import type { Tallies } from "./tallies.ts";

/**
 * What all parts of an agent share, made once by `createAgent`. A room whose parts need more has a context of its own, which
 * extends this one.
 */
export interface AgentContext extends MembersContext {
  readonly options: AgentOptions;
  readonly cluster: ClusterSpec;
  readonly clock: Clock;
  readonly files: Files;
  readonly stateFiles: Files;
  readonly processes: Processes;
  readonly probes: Probes;
  readonly logger: Logger;
  readonly own: OwnStore;
  readonly bus: Bus;
  readonly recorder: Recorder;
  readonly tallies: Tallies;
}

/** Returns a wall time as RFC 3339. */
export function timeText(nowMs: number): string {
  return new Date(nowMs).toISOString();
}
