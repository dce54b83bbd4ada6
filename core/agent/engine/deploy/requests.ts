import type { Json, JsonObject, Problem, ServiceRef } from "../../../base/mod.ts";
import type { HostPlan, ServicePlan, Step } from "../../../plan/mod.ts";
import type { UpdateSpec } from "../../../store/mod.ts";
import type { Upload } from "../../services/packages/views.ts";

export interface DeployRequest {
  readonly ref: ServiceRef;
  /** A registered template, an upload, or neither for "the same template again". */
  readonly template?: { readonly name: string } | { readonly upload: Upload };
  /** Input texts as given (`--input name=value` is parsed as YAML by TOSCA's rules for the input's type). */
  readonly inputs?: Readonly<Record<string, Json>>;
  /** How many instances there are to be, in place of what the template says, by node template. */
  readonly scale?: Readonly<Record<string, number>>;
  /**
   * Set where a service that is there is to be updated, its instances in turn: earlier inputs and counts stay where no others
   * are given. What is in it takes the place of what the template's Update policies say.
   */
  readonly update?: Partial<UpdateSpec>;
  /**
   * How instances that run change, in place of what the template's Update policies say; inputs and counts are taken as without it.
   * It wins over `update`.
   */
  readonly turns?: Partial<UpdateSpec>;
}

/** A plan as it is shown, and as `--plan FILE` takes it back. */
export interface PlanView {
  readonly service: ServicePlan;
  readonly hosts: readonly ShownHostPlan[];
  readonly problems: readonly Problem[];
  /** Set where a deploy of the request would change nothing. */
  readonly isUpToDate?: true;
  /** Refused when it is not the same on deploy. */
  readonly saved: SavedPlan;
}

export interface ShownHostPlan extends Omit<HostPlan, "steps" | "files"> {
  readonly steps: readonly ShownStep[];
}

/** A step with what helps people to judge it. Agents of the first version answer neither. */
export interface ShownStep extends Step {
  /** The command as it would be typed, or a sentence for what has none. The content of a file is not in it. */
  readonly text?: string;
  /** What is in a file now that is written: absent where there is none, or where it may not be seen. */
  readonly before?: string;
}

/** How a change is looked at first, and made as it was shown. */
export interface PlannedChange {
  /** Only answers the plan. */
  readonly dryRun?: boolean;
  /** A plan that was answered before: refused when the change would do something else by now. */
  readonly plan?: SavedPlan;
}

export interface Confirmation {
  /** Makes the change even if it leaves an instance without its data. */
  readonly confirm?: boolean;
}

export interface SavedPlan {
  readonly ref: ServiceRef;
  readonly baseGeneration: number;
  /** The request that the plan was made from, upload included. */
  readonly request: DeployRequest;
  /** Digest over instances, claims and steps. */
  readonly digest: string;
}

export interface DeployAnswer {
  readonly generation: number;
  /** False where there is nothing to do. */
  readonly changed: boolean;
  /** Of a restore from a backup: it is still read, and nothing has changed yet. */
  readonly underway?: true;
  /** Of a rollback: the earlier request that is deployed again. */
  readonly request?: number;
  readonly plan?: PlanView;
  readonly problems: readonly Problem[];
}

export interface DeleteOptions extends PlannedChange {
  /** Hosts that do not come back: they are not waited for. */
  readonly forget?: readonly string[];
  /** Deletes what the service has written too, at once. */
  readonly purge?: boolean;
  /** Deletes it though other services connect to it. */
  readonly confirm?: boolean;
}

export interface EjectOptions {
  /** Ejects it though other services connect to it. */
  readonly confirm?: boolean;
  /** Only answers what would be left. */
  readonly dryRun?: boolean;
}

/** What a host keeps of a service that was ejected. */
export interface LeftView {
  readonly host: string;
  /** It is down, and lets go of the service once it is back. */
  readonly isAway: boolean;
  readonly units: readonly string[];
  /** Directories that the service has used. */
  readonly paths: readonly string[];
  /** `tcp/80` */
  readonly ports: readonly string[];
}

export interface EjectAnswer extends Omit<DeployAnswer, "plan"> {
  readonly left: readonly LeftView[];
}

export interface StopOptions extends PlannedChange {
  /** All that the service runs where there is none. */
  readonly instances?: readonly string[];
}

export interface RollbackOptions extends PlannedChange, Confirmation {
  /** The request to return to; if absent, the newest one that differs from the current request. */
  readonly to?: number;
}

/** One generation of what was asked for a service. */
export interface GenerationView {
  readonly generation: number;
  readonly at: string;
  readonly by: string;
  /** The reason that an instance gave. */
  readonly why?: string;
  readonly template: { readonly name: string; readonly digest: string };
  readonly inputs: JsonObject;
  /** What is different from the generation before, a sentence each. */
  readonly changes: readonly string[];
  /** Whether it is what the hosts make true. */
  readonly isCurrent: boolean;
  /** Set where deletion was asked. */
  readonly deleting?: boolean;
}
