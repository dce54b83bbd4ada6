import type { OwnerMap } from "../copy/mod.ts";
import type { DiskNode, MemoryDisk } from "./memory_disk.ts";

/** A serialised directory entry. If a file has several hard links, only the first entry carries the content. */
export interface PackedNode {
  readonly name: string;
  readonly kind: DiskNode["kind"];
  readonly linkOf?: string;
  readonly target?: string;
  readonly base64?: string;
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  readonly modifiedMs: number;
}

/** Serialises a node for transfer. `linkOf` is the name of an earlier hard link to the same file. */
export function packNode(
  name: string,
  node: DiskNode,
  linkOf: string | undefined,
  owners: OwnerMap = { users: [], groups: [] },
): PackedNode {
  const { gid, kind, mode, modifiedMs, uid } = node;
  const mapped = (id: number, map: OwnerMap["users"]) => map.find(([from]) => from === id)?.[1];
  return {
    name,
    kind,
    ...(linkOf !== undefined && { linkOf }),
    ...(node.kind === "symlink" && { target: node.target }),
    ...(node.kind === "file" && linkOf === undefined && { base64: node.bytes.toBase64() }),
    mode,
    uid: mapped(uid, owners.users) ?? uid,
    gid: mapped(gid, owners.groups) ?? gid,
    modifiedMs,
  };
}

/** Creates a serialised node on the disk. `linkOf` is the path of an earlier hard link to the same file, if any. */
export function putNode(
  disk: MemoryDisk,
  at: string,
  packed: PackedNode,
  linkOf?: string,
): void {
  const there = disk.find(at, false);
  if (packed.kind === "directory") {
    if (there?.kind !== "directory") {
      if (there) disk.remove(at);
      disk.makeDirectory(at, packed.mode, true);
    }
  } else {
    if (there) disk.remove(at);
    if (linkOf !== undefined) return disk.link(linkOf, at);
    if (packed.target !== undefined) disk.symlink(packed.target, at);
    else disk.writeNew(at, Uint8Array.fromBase64(packed.base64 ?? ""), packed.mode, false);
  }
  settleNode(disk.find(at, false)!, packed, disk);
}

/** Sets a node's owner, mode and modification time. */
export function settleNode(
  node: DiskNode,
  { gid, mode, modifiedMs, uid }: Pick<PackedNode, "gid" | "mode" | "modifiedMs" | "uid">,
  disk: MemoryDisk,
): void {
  Object.assign(node, { gid, mode, modifiedMs, uid, changedMs: disk.nowMs() });
}
