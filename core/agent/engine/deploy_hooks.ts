/** The extension points of a deploy. They run for every new generation, including failovers and rollbacks. */
import type { Problem, ServiceRef } from "../../base/mod.ts";
import type { Clout } from "../../clout/mod.ts";
import type { FactsChange, HostPlan, Instance } from "../../plan/mod.ts";
import type { SecretRef } from "../../store/mod.ts";
import type { ArtifactIndex } from "../services/items/snapshots.ts";
import type { PluginResolver } from "../services/packages/plugin_resolver.ts";
import type { ServiceState } from "../services/state/service_state.ts";

export interface SecretChange extends Pick<SecretRef, "name"> {
  readonly change: "create" | "update";
  readonly base64: string;
  /** See `SecretSpec.valueId`. */
  readonly valueId?: number;
  /** The instances whose processes have this value already, because a rollback restores it. */
  readonly unaffected?: readonly string[];
}

/** A planned generation of a service. `state` is the service before the change. */
export interface PlannedGeneration {
  readonly state: ServiceState;
  readonly clout: Clout;
  readonly instances: readonly Instance[];
  readonly secrets: readonly SecretChange[];
}

export interface ValidatedDraft extends Omit<PlannedGeneration, "instances"> {
  /** Absent before placement. */
  readonly instances?: readonly Instance[];
  readonly resolver: PluginResolver;
  readonly artifacts: ArtifactIndex;
  /** The template, the inputs and the plugins are unchanged. */
  readonly isAsBefore: boolean;
  /** The draft comes from a deploy request, and not from a change such as a failover. */
  readonly isRequested: boolean;
}

/** A version of a service. */
export type PlacedGraph = Pick<PlannedGeneration, "clout" | "instances">;

/** A change whose impact is computed. */
export interface AssessedChange extends Pick<ValidatedDraft, "state" | "secrets"> {
  /** Absent if the service is new, or is being deleted. */
  readonly before?: PlacedGraph;
  /** Absent if the change deletes or ejects the service. */
  readonly after?: PlacedGraph;
  /** See `ValidatedDraft`. */
  readonly isRequested?: boolean;
  /** The directory instances whose data a deletion purges. */
  readonly purged?: ReadonlySet<string>;
  /** The programs keep running without Khutulun. */
  readonly isEject?: boolean;
  /** The services that are deleted together with this service, whose sites and needs therefore end too. */
  readonly leaving?: readonly ServiceRef[];
  /** The serving replicas that stop before their new version starts. */
  readonly restarting?: ReadonlySet<string>;
  /** Nobody sees the warnings, as in a failover. A feature then reads other services only if they may lose something. */
  readonly isUnattended?: boolean;
}

export type CommitResult =
  | { readonly outcome: "written" | "failed" } & PlannedGeneration
  | {
    readonly outcome: "deleted";
    readonly state: ServiceState;
    /** Set if the deletion purges data: the steps of the hosts. */
    readonly purge?: readonly HostPlan[];
  };

export interface DeployHooks {
  /** Whether the rules of confinement bind a namespace, which changes its defaults and its placement. */
  hasConfinement?(namespace: string): Promise<boolean>;
  /**
   * Returns the problems of a draft, and writes nothing. Called before placement, where an error keeps the graph from all plugins
   * and hosts, and again after each placement.
   */
  validate?(draft: ValidatedDraft): Promise<readonly Problem[]>;
  /**
   * Returns what the service provides before and after a change, and what other services need of that. Decides nothing, and reads
   * only the affected services.
   */
  facts?(change: AssessedChange): Promise<FactsChange | readonly FactsChange[]>;
  /** Stores what the graph needs, just before the graph is written. An exception ends the deploy. */
  reserve?(draft: PlannedGeneration, by: string): Promise<void>;
  /**
   * Deletes the data that no instance of the service uses any more. Called after a deletion with `volumes` was written, and
   * before `afterCommit`. Returns warnings.
   */
  purgeUnusedData?(
    ref: ServiceRef,
    options: { readonly dryRun?: boolean },
  ): Promise<readonly Problem[]>;
  /** Called after a graph or a deletion was written, and after a failure that may have left reservations. Returns warnings. */
  afterCommit?(result: CommitResult): Promise<readonly Problem[]>;
}
