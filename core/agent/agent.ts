import type { AttachedProcess, Endpoint, TerminalOptions } from "../ports/mod.ts";
import type { AttachCommand } from "./runtime/members/attach.ts";
import type { Membership } from "./runtime/members/membership.ts";
import type { PeerHandlers } from "./runtime/members/peers.ts";
import type { MeshOperations } from "./features/mesh/mesh_api.ts";
import type { ApiHandlers } from "./operations.ts";

/** The agent of one host. */
export interface Agent {
  readonly handlers: ApiHandlers;
  /** Handles requests from the agents of other hosts. */
  readonly peer: PeerHandlers;
  /** Handles requests from instances on this host. */
  readonly mesh: MeshOperations;
  readonly membership: Membership;
  /** Starts a command that a handler returned, on the host of the command's instance. */
  attach(command: AttachCommand, terminal?: TerminalOptions): AttachedProcess;
  /** The state's directory. It differs from the configured directory if the state has moved. */
  readonly state: string;
  /** Whether `run()` has ended because the state has moved or the host's address has changed. The next agent process follows the change. */
  mustRestart(): boolean;
  /** The API endpoint of the previous agent process. Tokens and contexts contain this endpoint. */
  readonly apiBefore?: Endpoint;
  /** Publishes the API endpoint to other hosts. */
  announce(places: { readonly api: Endpoint }): Promise<void>;
  /** Reconciles until the signal is aborted. Instances keep running after the agent stops. */
  run(signal: AbortSignal): Promise<void>;
  /** Releases the plugin workers, the watches and the host lock. */
  close(): Promise<void>;
}
