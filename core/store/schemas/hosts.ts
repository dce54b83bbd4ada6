/** The documents of the cluster and its hosts. */
import type { CapabilityFields, JsonObject } from "../../base/mod.ts";
import type { DuplicateSpec } from "./identity.ts";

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
export interface HostSpec extends CapabilityFields {
  readonly id: string;
  readonly name: string;
  readonly address: string;
  /** The gossip endpoint: `10.0.0.1:7946`. */
  readonly gossip: string;
  /** The API endpoint for other hosts. Empty while the API is not being served. */
  readonly api: string;
  readonly mode: "system" | "user";
  readonly systemd: "system" | "user" | "none";
  /** Identifies the build, as `khutulun version` prints it. */
  readonly version: string;
  readonly formats: readonly number[];
  readonly boot: string;
  readonly facts: JsonObject;
  /** Other machines that have this host's identity. */
  readonly duplicates?: readonly DuplicateSpec[];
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
