import type { JsonObject, ServiceRef } from "../../../base/mod.ts";
import type { ChildRequest, Proposal, View } from "../../../mesh/mod.ts";

/** What an agent does for instances that run on its host. Each is known by the socket that it alone can open. */
export interface MeshUseCases {
  /** Returns what the instance may know; what was known last while the shared state does not answer. */
  self(who: InstanceRef): Promise<View>;
  /** Yields the view now, and whole again each time that it says something else; once a second at most. */
  watch(who: InstanceRef, signal: AbortSignal): AsyncIterable<View>;
  /** Takes what the instance tells of itself now, for views alone. Others see it within seconds. */
  report(who: InstanceRef, attributes: JsonObject): Promise<void>;
  /**
   * Changes inputs of the instance's service. Once this returns, the change is kept whatever dies. Throws `ProposalRefused`, or
   * the first error of the template or the plan.
   */
  propose(
    who: InstanceRef,
    proposal: Proposal,
    options?: ProposalOptions,
  ): Promise<ProposalAnswer>;

  /** Returns the child services of the instance's service, by name. */
  services(who: InstanceRef): Promise<readonly ChildView[]>;
  /** Deploys a child service, or changes one. What was answered is kept, as with `propose`. */
  deployService(
    who: InstanceRef,
    service: string,
    request: ChildRequest,
    options?: ProposalOptions,
  ): Promise<ProposalAnswer>;
  /** Deletes a child service; none is no error. Its data is set aside. */
  deleteService(
    who: InstanceRef,
    service: string,
    reason?: { readonly why?: string },
    options?: ProposalOptions,
  ): Promise<ProposalAnswer>;
}

/** How a change is asked for. */
export interface ProposalOptions {
  /** Only answers what would change. */
  readonly dryRun?: boolean;
}

/** A child service as programs of its parent see it. */
export interface ChildView {
  readonly service: string;
  readonly template: string;
  readonly inputs: JsonObject;
  /** The instance that has deployed it. */
  readonly by: string;
  readonly generation: number;
  readonly phase: string;
  /** What keeps it from being ready. */
  readonly why?: string;
}

/** Names an instance. */
export interface InstanceRef extends ServiceRef {
  readonly instance: string;
}

export interface ProposalAnswer {
  /** Of the service's graph, with the change in it. */
  readonly generation: number;
  /** What comes of it, a sentence for each instance: `web-2 is new on host "charlie"`. */
  readonly changes: readonly string[];
}
