import type { RebootSpec, RebootTurnSpec } from "../../../../store/mod.ts";
import type { Asking } from "../../../runtime/context/progress.ts";

export interface RebootRequest {
  /** By id or name, in their order; all where absent. */
  readonly hosts?: readonly string[];
  /** A line for the shell, for each host once it is drained. */
  readonly run?: string;
  /** Only hosts reboot that need it. */
  readonly ifNeeded?: boolean;
  /** Instances with data move with their data, instead of being down during the reboot. */
  readonly withData?: boolean;
  /** How long each stage of a host may take. */
  readonly waitMs?: number;
  /** Only answers the round. */
  readonly dryRun?: boolean;
}

/** A round of reboots. */
export interface RebootView extends Omit<RebootSpec, "hosts"> {
  readonly hosts: readonly Pick<RebootTurnSpec, "host" | "stage" | "note">[];
  /** What to do where it has stopped. */
  readonly fix?: string;
}

/** What an agent does on patch day. */
export interface RebootUseCases {
  /** Begins a round, which the hosts carry out by themselves. */
  begin(request: RebootRequest & Asking): Promise<RebootView>;
  /** The last round. */
  get(): Promise<RebootView>;
  /** Ends the round. The host whose turn it is gets back what was wanted of it. */
  cancel(asking: Asking): Promise<RebootView>;
}
