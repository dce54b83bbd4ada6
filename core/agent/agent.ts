import type { AttachedProcess, Endpoint, TerminalOptions } from "../ports/mod.ts";
import type { AttachCommand } from "./runtime/members/attach.ts";
import type { Membership } from "./runtime/members/membership.ts";
import type { PeerUseCases } from "./runtime/members/peers.ts";
import type { MeshOperations } from "./features/mesh/mesh_api.ts";
import type { UseCases } from "./operations.ts";

/** An agent of one host. */
export interface Agent {
  readonly useCases: UseCases;
  /** Answers what agents of other hosts ask. */
  readonly peer: PeerUseCases;
  /** Answers instances that run on this host. */
  readonly mesh: MeshOperations;
  readonly membership: Membership;
  /** Starts a command that the use cases have answered with, here or on the host where its instance is. */
  attach(command: AttachCommand, terminal?: TerminalOptions): AttachedProcess;
  /** Where the API listened in the agent's last life: tokens and contexts name it. */
  readonly apiBefore?: Endpoint;
  /** Publishes where the API listens. */
  announce(places: { readonly api: Endpoint }): Promise<void>;
  /**
   * Reconciles until the signal is given; nothing that runs is touched by its end. Fails at once where the agent may not
   * run here: another one does, the state is missing, of another cluster or of a newer format.
   */
  run(signal: AbortSignal): Promise<void>;
  /** Frees what the agent holds (plugin workers, watches, its lock). */
  close(): Promise<void>;
}
