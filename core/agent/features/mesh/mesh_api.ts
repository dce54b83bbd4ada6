import type { JsonObject, ServicePhase, ServiceRef } from "../../../base/mod.ts";
import type { ChildRequest, Proposal, View } from "../../../mesh/mod.ts";

/** The operations of the mesh API. The caller is a local instance, identified by its private socket. */
export interface MeshOperations {
  /** Returns the instance's view, or the last known view while shared storage is unreachable. */
  self(who: InstanceRef): Promise<View>;
  /** Yields the complete view immediately and after each change, at most once per second. */
  watch(who: InstanceRef, signal: AbortSignal): AsyncIterable<View>;
  /** Publishes attributes of the instance. They appear in other instances' views within seconds. */
  report(who: InstanceRef, attributes: JsonObject): Promise<void>;
  /**
   * Durably changes inputs of the instance's service. Throws `ProposalRefused`, or the first template or plan error.
   */
  propose(
    who: InstanceRef,
    proposal: Proposal,
    options?: ProposalOptions,
  ): Promise<ProposalAnswer>;

  /** Returns the children of the instance's service, sorted by name. */
  services(who: InstanceRef): Promise<readonly ChildView[]>;
  /** Durably creates or updates a child service. */
  deployService(
    who: InstanceRef,
    service: string,
    request: ChildRequest,
    options?: ProposalOptions,
  ): Promise<ProposalAnswer>;
  /** Deletes a child service, if it exists, and sets its data aside. */
  deleteService(
    who: InstanceRef,
    service: string,
    reason?: { readonly why?: string },
    options?: ProposalOptions,
  ): Promise<ProposalAnswer>;
}

export interface ProposalOptions {
  readonly dryRun?: boolean;
}

/** A child service as shown to the instances of its parent. */
export interface ChildView {
  readonly service: string;
  readonly template: string;
  readonly inputs: JsonObject;
  /** The instance that deployed the child. */
  readonly by: string;
  readonly generation: number;
  readonly phase: ServicePhase;
  /** The reason why the child is not ready. */
  readonly why?: string;
}

export interface InstanceRef extends ServiceRef {
  readonly instance: string;
}

export interface ProposalAnswer {
  /** The generation of the service's graph that includes the change. */
  readonly generation: number;
  /** One sentence for each changed instance, such as `web-2 is new on host "charlie"`. */
  readonly changes: readonly string[];
}
