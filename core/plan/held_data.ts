import { isMemoryFileSystem, isSharedFileSystem } from "../base/mod.ts";
import type { Clout, Vertex } from "../clout/mod.ts";
import type { Instance } from "./instance.ts";
import { followsOf } from "./follows.ts";
import type { WantedInstance } from "./instantiate.ts";

const directoryType = "org.khutulun:1.0::Directory";

/** A directory that instances may have written to, as its host said before it started them. */
export interface HeldData {
  /** As it was in the graph. Of two hosts that have its data, the one with the higher epoch has what is right. */
  readonly directory: HeldDirectory;
  readonly host: string;
  /** The instances that use it. */
  readonly users: readonly string[];
}

export type HeldDirectory = Pick<
  Instance,
  "id" | "vertex" | "index" | "epoch" | "plugin" | "pluginDigest"
>;

/**
 * Returns what a directory has in it, by its property `content`. Types of templates may have a property of that name with
 * another meaning, from before the profile had it: then it is data.
 */
export function contentKind(content: unknown): "data" | "scratch" | "shared" {
  return content === "scratch" || content === "shared" ? content : "data";
}

/** Whether a node is a directory: it follows hosts, and its type does not say that it is something else (`khutulun.content`). */
export function isDirectoryNode(vertex: Vertex): boolean {
  return followsOf(vertex) === "host" && vertex.metadata.get("khutulun.content") !== "none";
}

/**
 * Whether a node is a directory whose content stays with who uses it. That one is on a share, only its host can tell, unless its
 * node says what is mounted there.
 */
export function mayHoldData(vertex: Vertex): boolean {
  const type = mountedType(vertex);
  return isDirectoryNode(vertex) && contentKind(vertex.properties.get("content")) === "data" &&
    (type === undefined || !isSharedFileSystem(type) && !isMemoryFileSystem(type));
}

/**
 * Returns the type of the file system that a directory's node has mounted on it; nothing where it has none. Types of templates may
 * have a property `source` with another meaning, such as `HOST:/PATH` for a copy: only with a `filesystem` is it a mount there.
 */
export function mountedType({ properties, types }: Vertex): string | undefined {
  const [source, type] = [properties.get("source"), properties.get("filesystem")];
  if (typeof source !== "string") return undefined;
  if (type !== undefined) return typeof type === "string" ? type : undefined;
  const isRemote = /^([^/]+:\/(?!\/)|\/\/)/.test(source);
  return isRemote && types[0] === directoryType ? "nfs" : undefined;
}

/** Whether the service itself mounts the file system of a directory: the node, or a directory node above it, has a `source`. */
export function isMountedByService({ vertexes }: Clout, vertex: string, path: string): boolean {
  return [...vertexes].some(([id, node]) => {
    if (!isDirectoryNode(node) || typeof node.properties.get("source") !== "string") return false;
    const at = node.properties.get("path");
    return id === vertex || typeof at === "string" && `${path}/`.startsWith(`${at}/`);
  });
}

/** Returns the newest of what is held of each node's directories, by user: what counts where several hosts have some. */
export function newestByUser(
  held: readonly HeldData[],
  current: ReadonlyMap<string, Instance>,
): ReadonlyMap<string, readonly HeldData[]> {
  const byUser = new Map<string, Map<string, HeldData>>();
  for (const each of held) {
    const { vertex, epoch } = each.directory;
    for (const user of each.users) {
      const known = byUser.get(user) ?? new Map<string, HeldData>();
      byUser.set(user, known);
      const other = known.get(vertex);
      const isNewer = other === undefined || epoch > other.directory.epoch ||
        (epoch === other.directory.epoch && each.host === current.get(user)?.host);
      if (isNewer) known.set(vertex, each);
    }
  }
  return new Map([...byUser].map(([user, known]) => [user, [...known.values()]]));
}

/** Returns the hosts that instances are bound to, as what they have written is there. */
export function hostsWithData(
  clout: Clout,
  instances: readonly WantedInstance[],
  newest: ReadonlyMap<string, readonly HeldData[]>,
): Map<string, readonly string[]> {
  const bound = new Map<string, readonly string[]>();
  for (const { id, vertex } of instances) {
    const used = new Set(vertex.edges.map(({ target }) => target));
    const hosts = (newest.get(id) ?? []).filter(({ directory }) => {
      const node = clout.vertexes.get(directory.vertex);
      return used.has(directory.vertex) && node !== undefined && mayHoldData(node);
    }).map(({ host }) => host);
    if (hosts.length > 0) bound.set(id, [...new Set(hosts)]);
  }
  return bound;
}
