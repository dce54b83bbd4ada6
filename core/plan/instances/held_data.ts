import { isMemoryFileSystem, isSharedFileSystem } from "../../base/mod.ts";
import type { Clout, Vertex } from "../../clout/mod.ts";
import type { Instance } from "./instance.ts";
import { followsOf } from "../graph/node_kinds.ts";

const directoryType = "org.khutulun:1.0::Directory";

/** A directory that may contain data. Its host reports the directory before starting the instances that use it. */
export interface HeldData {
  /** The directory's instance. If two hosts have data for the same directory, the higher epoch is current. */
  readonly directory: HeldDirectory;
  readonly host: string;
  /** The ids of the instances that use the directory. */
  readonly users: readonly string[];
}

export type HeldDirectory = Pick<
  Instance,
  "id" | "vertex" | "index" | "epoch" | "plugin" | "pluginDigest"
>;

/**
 * Interprets a directory's `content` property. Unknown values count as data, because older templates may define a
 * `content` property with another meaning.
 */
export function contentKind(content: unknown): "data" | "scratch" | "shared" {
  return content === "scratch" || content === "shared" ? content : "data";
}

/** Whether a directory must be on a network file system that the hosts have mounted. */
export function isSharedVolume({ properties, types }: Vertex): boolean {
  return properties.get("shared_volume") === true && types.includes("org.khutulun:1.1::Directory");
}

/** Whether the files of a directory must survive, so that its users may not start without its file system. */
export function needsFileSystem(vertex: Vertex): boolean {
  return mayHoldData(vertex) || isSharedVolume(vertex);
}

/** Whether a node is a directory: it follows hosts, and its type does not opt out with `khutulun.content: none`. */
export function isDirectoryNode(vertex: Vertex): boolean {
  return followsOf(vertex) === "host" && vertex.metadata.get("khutulun.content") !== "none";
}

/**
 * Whether a node is a directory whose data binds its users to a host. Only mounts declared in the node are considered,
 * because only the host can detect other shared file systems.
 */
export function mayHoldData(vertex: Vertex): boolean {
  const type = mountedType(vertex);
  return isDirectoryNode(vertex) && contentKind(vertex.properties.get("content")) === "data" &&
    !isSharedVolume(vertex) &&
    (type === undefined || !isSharedFileSystem(type) && !isMemoryFileSystem(type));
}

/**
 * Returns the type of the file system that a directory node mounts, or `undefined` if the node mounts no file system.
 * Derived types may use `source` with another meaning, so they count as mounts only if they set `filesystem`.
 */
export function mountedType({ properties, types }: Vertex): string | undefined {
  const [source, type] = [properties.get("source"), properties.get("filesystem")];
  if (typeof source !== "string") return undefined;
  if (type !== undefined) return typeof type === "string" ? type : undefined;
  const isRemote = /^([^/]+:\/(?!\/)|\/\/)/.test(source);
  return isRemote && [directoryType, "org.khutulun:1.1::Directory"].includes(types[0])
    ? "nfs"
    : undefined;
}

/** Whether the service itself mounts the file system of a directory: the node, or a directory node above it, has a `source`. */
export function isMountedByService({ vertexes }: Clout, vertex: string, path: string): boolean {
  return [...vertexes].some(([id, node]) => {
    if (!isDirectoryNode(node) || typeof node.properties.get("source") !== "string") return false;
    const at = node.properties.get("path");
    return id === vertex || typeof at === "string" && `${path}/`.startsWith(`${at}/`);
  });
}

/**
 * Returns the newest data of each directory node, grouped by using instance. This decides which copy counts if several
 * hosts have data.
 */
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
