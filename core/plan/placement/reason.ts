import type { Message } from "../../base/mod.ts";

/** The machine-readable reason why a host cannot take an instance. */
export type Lack =
  /** The host is unreachable, down or has left. */
  | { readonly kind: "away"; readonly liveness: "suspect" | "dead" | "left" }
  /** The host is cordoned or draining. `fits` is true if there is no other obstacle. */
  | { readonly kind: "closed"; readonly fits: boolean }
  /** A policy requires one of the `wanted` hosts. */
  | { readonly kind: "name"; readonly policy: string; readonly wanted: readonly string[] }
  /** The instance's data is on another host. */
  | { readonly kind: "data"; readonly on: string }
  /** The host lacks a label, or the required value of the label. */
  | {
    readonly kind: "label";
    readonly policy: string;
    readonly label: string;
    readonly value?: string;
  }
  /** A policy limits the number of hosts, and chose other hosts. */
  | { readonly kind: "choice"; readonly policy: string }
  | { readonly kind: "command"; readonly command: string }
  /** The host's agent is too old for this plugin. */
  | { readonly kind: "version"; readonly plugin: string }
  /** The host cannot join the overlay of an elastic network, or already uses the network's subnet. */
  | { readonly kind: "overlay" | "requirement"; readonly fix: Message }
  /** The host cannot use a Folder artifact, or an image that came with the template. */
  | { readonly kind: "folder"; readonly fix: Message }
  /** A Package has no name for the host's distribution. */
  | { readonly kind: "package"; readonly fix: Message }
  /** The command is installed, but is not in the service manager's search path. */
  | { readonly kind: "path"; readonly command: string; readonly path: string }
  /** The host does not match a property of a Compute node. */
  | { readonly kind: "machine"; readonly node: string; readonly property: string }
  /** The host is `short` of this many CPUs or bytes of memory. */
  | { readonly kind: "cpus" | "memory"; readonly short: number }
  /** A policy separates the instance from an instance on the host. */
  | { readonly kind: "apart"; readonly policy: string }
  /** The Distribution quota for the host's label value is used up. */
  | { readonly kind: "share"; readonly policy: string; readonly label: string }
  /**
   * Another instance holds a claim (`tcp port 80`), or a whole range is in use. With `foreign`, an unmanaged program
   * holds the claim.
   */
  | { readonly kind: "claim" | "range"; readonly what: string }
  | { readonly kind: "foreign"; readonly what: string; readonly unit?: string }
  /** The host is not at fault: the instances of the unit conflict with each other. */
  | { readonly kind: "nothing"; readonly fix?: Message };

/** The reason why a host cannot take a unit, as a phrase for users and in machine-readable form. */
export interface Reason {
  readonly why: Message;
  readonly lack: Lack;
}
