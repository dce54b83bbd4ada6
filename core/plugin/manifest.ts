import type { ServiceRef } from "../base/mod.ts";
import type { ContractVersion } from "./contract.ts";

/**
 * A plugin's `plugin.yaml`: the types that it implements and the permissions that it needs. Anything not listed is
 * denied.
 *
 *     name: tcp
 *     version: 0.1.0
 *     contract: 1
 *     realises:
 *       nodes: ["org.khutulun:1.0::Port"]
 *     commands:
 *     - observe: [ss, -Hlntup]
 *     limits: {deadline: 5 s, memory: 16 MiB}
 *
 * The permissions are shown and compared when a plugin is registered. They are not a sandbox: a plugin that may write a
 * systemd unit can run any code.
 */
export interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly contract: ContractVersion;
  readonly description?: string;
  readonly realises: {
    /** Node types, including their subtypes. If several plugins match a node, the most specific type wins. */
    readonly nodes: readonly string[];
    /** Relationship types, each with the side of the edge that the plugin handles. */
    readonly edges: readonly { readonly type: string; readonly side: "source" | "target" }[];
  };
  /** The allowed commands. The first rule that matches a command determines the command's kind. */
  readonly commands: readonly CommandRule[];
  /** The variables that the plugin may set for commands. With `HTTPS_PROXY`, observing commands use the agent's proxy. */
  readonly environment: readonly string[];
  /** Patterns of paths that the plugin may read, in addition to those in `writes`. See `PathPatterns`. */
  readonly reads: readonly string[];
  readonly writes: readonly string[];
  /** Other plugins that this plugin may call. */
  readonly calls: readonly string[];
  /** The `host:port` addresses that the plugin may access with `http`. `*` matches any host or port. */
  readonly reaches: readonly string[];
  /** The scope of `lookup`: the items' own service, or all services of the namespace. */
  readonly sees?: "service" | "namespace";
  /** The node whose instance on the calling host serves the plugin, instead of `plugin.wasm`. Since contract 2. */
  readonly servedBy?: { readonly ref: ServiceRef; readonly node: string };
  readonly limits: { readonly deadlineMs: number; readonly memoryBytesMax: number };
  readonly hostChecks?: HostChecks;
}

/** The optional verbs that a plugin implements. They check the host as a whole instead of one service's items. */
export interface HostChecks {
  readonly requirements?: readonly HostRequirement[];
  /** `programs` are looked up in the agent's `PATH` before the call. */
  readonly doctor?: { readonly programs: readonly string[] };
  /**
   * While the host owns resources that start with one of `resources`, the agent runs the observing command `probe` periodically.
   * The plugin is called only if the output, the resources or a result in its `DriftWatch` have changed, so an idle host starts
   * no plugin thread.
   */
  readonly checkDrift?: {
    readonly resources: readonly string[];
    readonly probe?: readonly string[];
  };
  /** Whether the plugin looks up containers that belong to no service, for `khutulun adopt`. */
  readonly findContainer?: boolean;
}

/** Something that a host must have. The response to `place` names an instance's requirements in `data.requires`. */
export interface HostRequirement {
  /** `PLUGIN/NAME`. */
  readonly id: string;
  /** The feature that has the requirement, as `doctor` names it. */
  readonly feature: string;
  /** Only some of the plugin's instances have the requirement. */
  readonly isOptional: boolean;
  readonly programs: readonly string[];
  /** The minimum of the version that the first program prints for `--version`. */
  readonly version?: string;
  /** The packages that contain the programs. */
  readonly apt?: string;
  readonly dnf?: string;
  readonly kernelModule?: string;
}

/**
 * A command pattern. A plain word matches itself, `*` matches any one argument, a final `**` matches all remaining
 * arguments, and `/…/` is a regular expression that must match a whole argument.
 *
 * An `observe` command runs immediately, and a `change` command becomes a step. `spawn` starts a process that the agent
 * supervises. An `attach` command is returned for `exec` and `logs`, and runs for the requesting user.
 */
export interface CommandRule {
  readonly kind: CommandKind;
  readonly words: readonly string[];
}

export type CommandKind = "observe" | "change" | "spawn" | "attach";

export const commandKinds: readonly CommandKind[] = ["observe", "change", "spawn", "attach"];
