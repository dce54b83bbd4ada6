/**
 * Traits of the built-in plugins' node types. The agent asks for a trait instead of naming a type. Subtypes inherit traits.
 *
 * `profiles/traits.json` is compiled into the executable instead of being registered with the profile, because a service
 * keeps the profile that it was deployed with, and its secrets must be handled in the same way after an upgrade.
 */
import declared from "../../profiles/traits.json" with { type: "json" };

type Trait =
  /** The instance has its own file system, into which its artifacts, certificates and mesh socket are mounted. */
  | "mountsFiles"
  /** The instance's programs run as users that the host does not know. */
  | "foreignUsers"
  /** The node has the property `service_user`, and its plugin expects `run_as` from the agent. */
  | "offersServiceUser"
  /** The node has the property `secret_files`, whose secrets the agent must write to the host. */
  | "offersSecretFiles"
  /** The agent's own user opens or mounts the instance's files. */
  | "isolated"
  /** The node has the property `isolated`, which is true by default in a confined namespace. */
  | "offersIsolation"
  /** The instance only groups other workloads, and has no program of its own. */
  | "groupsWorkloads"
  /** The plugin needs the artifacts' content to show a plan, before the artifacts are stored. */
  | "previewsArtifacts"
  /** Applying the instance may create users, groups and directories on the host. */
  | "preparesHost"
  /** The instance's programs run in the control group of its systemd unit. */
  | "runsInUnit"
  /** The instance has its own network namespace on a bridge, and the kernel redirects its ports there if the agent is root. */
  | "bridged";

interface NodeTraits {
  readonly traits: readonly string[];
  /** The property that names a secret which the plugin reads, unless another property matches a regular expression. */
  readonly readsSecret?: {
    readonly property: string;
    readonly unless?: { readonly property: string; readonly matches: string };
  };
  /** The trait `runsInUnit` does not apply if this property matches a regular expression. */
  readonly leavesUnit?: { readonly property: string; readonly matches: string };
  /** The trait `bridged` does not apply if any of these properties matches its regular expression. */
  readonly leavesBridge?: PropertyPatterns;
  /** The instance may change its own firewall and routes if any of these properties matches. */
  readonly managesNetwork?: PropertyPatterns;
  readonly image?: ImageTrait;
}

type PropertyPatterns = Readonly<Record<string, string>>;

/** The node runs an image, which its plugin can export to the cluster's image store and load from there. */
export interface ImageTrait {
  /** The property that names the image. */
  readonly property: string;
  /** The artifact that contains the image. It takes precedence over a build and a name. */
  readonly shipped: string;
  /** The artifacts from which the image is built: a folder, and a file with instructions. */
  readonly context: string;
  readonly recipe: string;
}

interface Typed {
  readonly types: readonly string[];
}

const byType = new Map<string, NodeTraits>(Object.entries(declared.nodeTypes));

/** Command prefixes that run `rm` with access to files that a workload wrote in a user namespace. */
export const removalWrappers: readonly (readonly string[])[] = declared.removalWrappers;

/** The programs with which the built-in plugins list the firewall's rules. */
export const firewallPrograms: readonly string[] = declared.firewallPrograms;

/** The program that builds images. Its version determines the syntax that a build file may use. */
export const imageBuilder: string = declared.imageBuilder;

/** The plugins that look up remote replicas only for nodes that span hosts. Any other plugin may do so for every node. */
export const localPlugins: ReadonlySet<string> = new Set(declared.localPlugins);

/** The name prefixes of the network interfaces behind which workloads run. Only a guest can itself be a host of the cluster. */
export const bridgePrefixes: Readonly<Record<"containers" | "guests", readonly string[]>> =
  declared.bridgePrefixes;

/** For an instance whose command prefix begins with `enter`, `inspect` prints the container's id, OCI runtime and configuration file. */
export const directChecks: Readonly<Record<"enter" | "inspect" | "runtimes", readonly string[]>> =
  declared.directChecks;

/** The file in which a rootful engine stores its containers. The pattern `folderSetting` finds another folder in `config`. */
export const engineDatabase: Readonly<
  Record<"file" | "folder" | "config" | "folderSetting", string>
> = declared.engineDatabase;

/** The types whose instances run no program and hold no data, if the named plugin implements them. */
export const passiveTypes: readonly {
  readonly plugin: string;
  readonly type: string;
  readonly isNetwork?: boolean;
  /** A step can change more than the instance itself. */
  readonly changesHost?: boolean;
}[] = declared.passiveTypes;

export function hasTrait({ types }: Typed, trait: Trait): boolean {
  return types.some((type) => byType.get(type)?.traits.includes(trait));
}

export function imageTraitOf({ types }: Typed): ImageTrait | undefined {
  return types.map((type) => byType.get(type)?.image).find(Boolean);
}

/** Returns the name of the secret that a node's plugin reads, such as a registry login. `get` returns a property's value. */
export function pluginSecretOf({ types }: Typed, get: (property: string) => unknown): unknown {
  const secret = types.map((type) => byType.get(type)?.readsSecret).find(Boolean);
  if (secret === undefined) return undefined;
  const { property, unless } = secret;
  const isUnused = unless && new RegExp(unless.matches).test(String(get(unless.property)));
  return isUnused ? undefined : get(property);
}

/** Whether freezing an instance's unit freezes all of its programs. `get` returns a property's value. */
export function staysInUnit(node: Typed, get: (property: string) => unknown): boolean {
  const leaves = node.types.map((type) => byType.get(type)?.leavesUnit).find(Boolean);
  return hasTrait(node, "runsInUnit") &&
    !(leaves && new RegExp(leaves.matches).test(String(get(leaves.property))));
}

interface TypedNode extends Typed {
  readonly properties: ReadonlyMap<string, unknown>;
}

/** Whether a node has its own network namespace, on a network that Khutulun has chosen. */
export function isBridged(node: TypedNode | undefined): boolean {
  return node !== undefined && hasTrait(node, "bridged") && !matchesAny(node, "leavesBridge");
}

/** Whether a node may have its own firewall and routes, as a VPN client does. */
export function managesItsNetwork(node: TypedNode): boolean {
  return matchesAny(node, "managesNetwork");
}

function matchesAny(node: TypedNode, trait: "leavesBridge" | "managesNetwork"): boolean {
  const patterns = node.types.map((type) => byType.get(type)?.[trait]).find(Boolean) ?? {};
  return Object.entries(patterns).some(([property, pattern]) =>
    new RegExp(pattern, "i").test([node.properties.get(property)].flat().filter(isScalar).join())
  );
}

function isScalar(value: unknown): boolean {
  return typeof value !== "object";
}
