import type { ClusterSpec, LocalStore, Store } from "../../../../store/mod.ts";
import type { AgentOptions, AgentPorts } from "../../../runtime/context/agent_ports.ts";

/** The local resources of a machine whose disk has a host's identity. */
export interface LocalMachine {
  readonly ports: Pick<AgentPorts, "files" | "processes">;
  readonly options: AgentOptions;
  readonly own: LocalStore;
}

/** The inputs of the identity check. `options.hostName` is the machine's own name. */
export interface IdentityContext extends LocalMachine {
  readonly ports: AgentPorts;
  readonly host: string;
  readonly cluster: ClusterSpec["id"];
}

/** The documents that the identity check reads. */
export type HostRecords = Pick<
  Store,
  "absence" | "cluster" | "heartbeat" | "host" | "hosts" | "machine"
>;
