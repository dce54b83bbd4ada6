/** The documents of the cluster and its hosts. */
import type { JsonObject } from "../../base/mod.ts";

/** `cluster.yaml`: written once, by `seed`. */
export interface ClusterSpec {
  readonly id: string;
  readonly name: string;
  readonly mode: "system" | "user";
  readonly format: number;
  /** RFC 3339. */
  readonly created: string;
}

/** A host's description of itself. */
export interface HostSpec {
  readonly id: string;
  readonly name: string;
  readonly address: string;
  /** The gossip endpoint: `10.0.0.1:7946`. */
  readonly gossip: string;
  /** The API endpoint for other hosts. Empty while the API is not being served. */
  readonly api: string;
  readonly mode: "system" | "user";
  readonly systemd: "system" | "user" | "none";
  readonly version: string;
  readonly formats: readonly number[];
  /** The plugin contract versions that the agent supports. If absent, the agent supports only version 1. */
  readonly contracts?: readonly number[];
  /** A combined digest of the plugins and profiles built into the agent's executable. Older agents omit it. */
  readonly brings?: string;
  /** The agent can execute operations and workflows. Older agents cannot. */
  readonly runs?: true;
  /** The agent can eject a service. Older agents would delete the service instead. */
  readonly ejects?: true;
  /** The agent takes part in a restore of the state. Older agents do not. */
  readonly mirrors?: true;
  /** The agent can unpack Folder artifacts. */
  readonly folders?: true;
  /** Whether the agent can run the services of confined namespaces. Older agents omit the field, and ignore confinements. */
  readonly confines?: boolean;
  /** The agent takes part in start-first and held updates. Older agents would restart the old replicas at once. */
  readonly surges?: true;
  readonly boot: string;
  readonly facts: JsonObject;
}

/** The desired state of a host, as set by an administrator. */
export interface HostWantedSpec {
  readonly labels: Readonly<Record<string, string>>;
  /** No new instances are placed on the host. */
  readonly cordoned: boolean;
  /** The host's instances are moved to other hosts. */
  readonly drained: boolean;
  /** The host was declared lost and will not return, so its instances are replaced elsewhere. */
  readonly lost?: boolean;
}

/**
 * The record of a host's outage. Every other host detects the outage, and this document ensures that only one host
 * records the event.
 */
export interface AbsenceSpec {
  /** The host's last heartbeat before the outage, which identifies the outage. */
  readonly heartbeat: string;
  readonly isBack?: true;
  /** The event has been written. If absent, the host that was to write the event may have crashed. */
  readonly isTold?: true;
}
