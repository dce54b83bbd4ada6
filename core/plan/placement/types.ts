import type { SourcePosition } from "../../base/mod.ts";
import type { EligibleHosts } from "./eligibility.ts";
import type { AntiAffinityGroup, DistributionGroup, Neighbourhood } from "./groups.ts";
import type { HostState } from "./host_state.ts";
import type { Claim, ClaimWanted } from "../instances/instance.ts";
import type { Tie } from "../policies/placement_policies.ts";
import type { Reason } from "./reason.ts";

/** An instance within a placement unit. */
export interface Member {
  readonly id: string;
  readonly claims: readonly ClaimWanted[];
  /** The claims that the instance holds on its current host. */
  readonly held: readonly Claim[];
  /** Whether the instance's unit replaces an unmanaged program (see `Claimant`). */
  readonly replaces: boolean;
}

/** A group of instances that are placed on one host together, usually one instance and its followers. */
export interface PlacementUnit {
  /** The id of the first member. */
  readonly key: string;
  /** The vertex ids of the members. Units of the same kind are interchangeable replicas. */
  readonly kind: string;
  readonly members: readonly Member[];
  readonly cpus: number;
  readonly memoryBytes: number;
  readonly eligible: EligibleHosts;
  readonly apart: readonly { readonly group: AntiAffinityGroup; readonly side: string }[];
  readonly shares: readonly DistributionGroup[];
  /** The keys of the units that should preferably share the host. */
  readonly preferredWith: readonly string[];
  /** Set if the unit prefers the host of the other members of elastic networks. */
  readonly neighbourhood?: Neighbourhood;
  /** The network or directory that keeps the members on one host. */
  readonly tie?: Tie;
  /** The host that currently has the unit or its data. */
  readonly current?: HostState;
  /** Whether all members are on the current host. Only then can the unit stay there if it cannot be placed. */
  readonly isWhole: boolean;
  readonly isOptional: boolean;
  /** Whether the unit belongs to an `each_host` node, and can only be placed on `current`. */
  readonly isEachHost: boolean;
  /** The source position of the unit's Compute node, if any. */
  readonly source?: SourcePosition;
  /** Whether the unit has data on `current`. The unit then waits for that host even if the unit is optional. */
  readonly isBound: boolean;
}

/** The host chosen for a unit, with the claims of each member. */
export interface Place {
  readonly hostState: HostState;
  readonly claims: ReadonlyMap<string, readonly Claim[]>;
}

export interface Placement {
  /** By unit key, including the units in `staying`. */
  readonly places: ReadonlyMap<string, Place>;
  /** The units that cannot be placed and have no host. */
  readonly refused: readonly UnplacedUnit[];
  /** The units that cannot be placed and stay on their current host. */
  readonly staying: readonly UnplacedUnit[];
}

/** A unit that cannot be placed, with the reason for each host. */
export interface UnplacedUnit {
  readonly unit: PlacementUnit;
  readonly reasons: readonly HostReason[];
}

/** The reason why one host cannot take a unit. */
export interface HostReason extends Reason {
  readonly host: HostState;
}
