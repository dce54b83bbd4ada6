import { assert } from "../base/mod.ts";
import { FileError, type FileErrorCode, type FileInfo } from "../ports/mod.ts";

/** An inode: a file, directory or symbolic link. */
export type DiskNode = DiskFile | DiskDirectory | DiskLink;

interface NodeFacts {
  readonly inode: number;
  mode: number;
  uid: number;
  gid: number;
  modifiedMs: number;
  /** The inode's change time (ctime), which callers cannot set. */
  changedMs: number;
  links: number;
}

export interface DiskFile extends NodeFacts {
  readonly kind: "file";
  bytes: Uint8Array;
  /** The content that survives a power loss. */
  syncedBytes: Uint8Array;
}

export interface DiskDirectory extends NodeFacts {
  readonly kind: "directory";
  entries: Map<string, DiskNode>;
  /** The directory entries that survive a power loss. */
  syncedEntries: Map<string, DiskNode>;
  /** Whether the entries may have changed since the journal's last commit. */
  isUncommitted: boolean;
}

export interface DiskLink extends NodeFacts {
  readonly kind: "symlink";
  readonly target: string;
}

const symlinksMax = 40;
let disks = 0;

/**
 * An in-memory file system with POSIX semantics: inodes, link counts, symbolic links, and loss of unsynced data on
 * power failure.
 *
 * The disk survives simulated process crashes, and several hosts can share it.
 */
export class MemoryDisk {
  readonly device = ++disks;
  readonly root: DiskDirectory;
  /** The holder of each file lock, by inode. */
  readonly locks = new Map<number, object>();
  /**
   * Whether any sync also persists all earlier directory changes, as on a journaling file system (ext4, xfs, btrfs).
   * POSIX does not guarantee this, so enable it only for tests whose commands never sync.
   */
  isJournaled = false;
  /** Changes below these directories fail with `EROFS`. See `mountReadOnly`. */
  readonly readOnlyDirectories = new Set<string>();
  #inodes = 1;

  constructor(readonly nowMs: () => number = () => 0) {
    this.root = this.#newDirectory(0o755);
  }

  /** Returns the node at a path, or `undefined` if it does not exist. Follows symbolic links. */
  find(path: string, followLast = true): DiskNode | undefined {
    const plain = this.#walk(path);
    if (plain !== "other") return plain;
    try {
      return this.#resolve(path, followLast).node;
    } catch (error) {
      if (error instanceof FileError && /^(ENOENT|ENOTDIR)$/.test(error.code)) return undefined;
      throw error;
    }
  }

  readBytes(path: string): Uint8Array {
    const node = this.#existing("read", path);
    if (node.kind !== "file") throw new FileError("EISDIR", "read", path);
    return node.bytes.slice();
  }

  /**
   * Creates a file. If `isSynced`, the content survives a power loss; the directory entry survives only after
   * `syncDirectory`.
   */
  writeNew(path: string, bytes: Uint8Array, mode: number, isSynced = true): DiskFile {
    const { directory, name, node } = this.#resolve(path, false);
    if (node) throw new FileError("EEXIST", "create", path);
    this.checkWritable("create", path);
    const file: DiskFile = {
      kind: "file",
      ...this.#facts(mode),
      bytes: bytes.slice(),
      syncedBytes: isSynced ? bytes.slice() : new Uint8Array(),
    };
    this.#enter(directory, name, file);
    if (isSynced) this.#commit();
    return file;
  }

  append(path: string, bytes: Uint8Array, mode: number, isSynced: boolean): void {
    this.checkWritable("append", path);
    const found = this.find(path);
    if (found?.kind === "directory") throw new FileError("EISDIR", "append", path);
    const file = found as DiskFile | undefined ??
      this.writeNew(path, new Uint8Array(), mode);
    file.bytes = concatenate(file.bytes, bytes);
    file.modifiedMs = file.changedMs = this.nowMs();
    if (!isSynced) return;
    file.syncedBytes = file.bytes.slice();
    this.#commit();
  }

  overwrite(path: string, bytes: Uint8Array): void {
    this.checkWritable("overwrite", path);
    const file = this.#existing("overwrite", path);
    if (file.kind !== "file") throw new FileError("EISDIR", "overwrite", path);
    file.bytes = concatenate(bytes, file.bytes.subarray(bytes.length));
    file.syncedBytes = file.bytes.slice();
    file.modifiedMs = file.changedMs = this.nowMs();
  }

  link(from: string, to: string): void {
    const source = this.#existing("link", from, false);
    if (source.kind === "directory") throw new FileError("EPERM", "link", from);
    const { directory, name, node } = this.#resolve(to, false);
    if (node) throw new FileError("EEXIST", "link", to);
    this.checkWritable("link", to);
    source.links++;
    source.changedMs = this.nowMs();
    this.#enter(directory, name, source);
  }

  symlink(target: string, path: string): void {
    const { directory, name, node } = this.#resolve(path, false);
    if (node) throw new FileError("EEXIST", "symlink", path);
    this.checkWritable("symlink", path);
    this.#enter(directory, name, { kind: "symlink", ...this.#facts(0o777), target });
  }

  rename(from: string, to: string): void {
    this.checkWritable("rename", to);
    const source = this.#resolve(from, false);
    if (!source.node) throw new FileError("ENOENT", "rename", from);
    const target = this.#resolve(to, false);
    if (target.node === source.node) return;
    if (target.node?.kind === "directory") {
      if (source.node.kind !== "directory") throw new FileError("EISDIR", "rename", to);
      if (target.node.entries.size > 0) throw new FileError("ENOTEMPTY", "rename", to);
    }
    if (target.node) this.#unlink(target.node);
    source.directory.entries.delete(source.name);
    this.#touch(source.directory);
    source.node.changedMs = this.nowMs();
    this.#enter(target.directory, target.name, source.node);
  }

  remove(path: string): void {
    this.checkWritable("remove", path);
    const { directory, name, node } = this.#resolve(path, false);
    if (!node) throw new FileError("ENOENT", "remove", path);
    if (node.kind === "directory") throw new FileError("EISDIR", "remove", path);
    this.#unlink(node);
    directory.entries.delete(name);
    this.#touch(directory);
  }

  makeDirectory(path: string, mode: number, parents: boolean): void {
    const names = partsOf(path);
    if (parents) {
      for (let depth = 1; depth < names.length; depth++) {
        this.#makeOne(`/${names.slice(0, depth).join("/")}`, 0o755, true);
      }
    }
    this.#makeOne(path, mode, parents);
  }

  removeDirectory(path: string): void {
    this.checkWritable("rmdir", path);
    const { directory, name, node } = this.#resolve(path, false);
    if (!node) throw new FileError("ENOENT", "rmdir", path);
    if (node.kind !== "directory") throw new FileError("ENOTDIR", "rmdir", path);
    if (node.entries.size > 0) throw new FileError("ENOTEMPTY", "rmdir", path);
    directory.entries.delete(name);
    this.#touch(directory);
  }

  /** Removes a path recursively. A missing path is not an error. */
  removeAll(path: string): void {
    const found = this.find(path, false);
    if (!found) return;
    if (found.kind !== "directory") return this.remove(path);
    for (const name of this.list(path)) this.removeAll(`${path}/${name}`);
    this.removeDirectory(path);
  }

  list(path: string): string[] {
    const node = this.#existing("list", path);
    if (node.kind !== "directory") throw new FileError("ENOTDIR", "list", path);
    return [...node.entries.keys()].sort();
  }

  stat(path: string): FileInfo | undefined {
    const node = this.find(path, false);
    return node && {
      kind: node.kind,
      sizeBytes: node.kind === "file" ? node.bytes.length : 0,
      modifiedMs: node.modifiedMs,
      mode: node.mode,
      uid: node.uid,
      gid: node.gid,
      device: this.device,
      inode: node.inode,
      links: node.links,
    };
  }

  realPath(path: string): string {
    const resolved = this.#resolve(path, true);
    if (!resolved.node) throw new FileError("ENOENT", "realpath", path);
    return resolved.path;
  }

  change(path: string, facts: Partial<Pick<NodeFacts, "mode" | "uid" | "gid">>): void {
    this.checkWritable("change", path);
    Object.assign(this.#existing("change", path), facts, { changedMs: this.nowMs() });
  }

  checkWritable(operation: string, path: string): void {
    for (const each of this.readOnlyDirectories) {
      if (`${path}/`.startsWith(`${each}/`)) throw new FileError("EROFS", operation, path);
    }
  }

  syncDirectory(path: string): void {
    this.checkWritable("fsync", path);
    const node = this.#existing("fsync", path);
    if (node.kind !== "directory") throw new FileError("ENOTDIR", "fsync", path);
    node.syncedEntries = new Map(node.entries);
    this.#commit();
  }

  /**
   * Persists the creation or removal of a path, including its parent directories. Real commands and programs rely on
   * the file system's journal to do this at the next sync.
   */
  syncNames(path: string): void {
    const names = partsOf(path);
    for (let depth = names.length; depth > 0; depth--) {
      const { directory, name, node } = this.#resolve(`/${names.slice(0, depth).join("/")}`, false);
      if (directory.syncedEntries.get(name) === node) continue;
      directory.syncedEntries = new Map(directory.entries);
    }
  }

  /** Commits the journal, if the disk has one, which persists all directory entries. */
  #commit(): void {
    if (this.isJournaled) commitBelow(this.root);
  }

  /** Syncs all files and directories, so that they survive a power loss. */
  syncAll(): void {
    for (const node of everything(this.root, (directory) => directory.entries)) {
      if (node.kind === "file") node.syncedBytes = node.bytes.slice();
      if (node.kind === "directory") node.syncedEntries = new Map(node.entries);
    }
  }

  /** Simulates a power loss: discards unsynced changes and releases all locks. */
  powerLoss(): void {
    this.locks.clear();
    const left = new Set<DiskNode>();
    for (const node of everything(this.root, (directory) => directory.syncedEntries)) {
      if (!left.has(node)) node.links = 0;
      left.add(node);
      if (node.kind === "file") node.bytes = node.syncedBytes.slice();
      if (node.kind === "directory") node.entries = new Map(node.syncedEntries);
    }
    for (const node of left) {
      if (node.kind !== "directory") continue;
      for (const child of node.entries.values()) child.links++;
    }
  }

  /** Returns the text of every file by path, for comparison in tests. */
  texts(under = "/"): Record<string, string> {
    const found: Record<string, string> = {};
    const start = this.find(under);
    const visit = (node: DiskNode, path: string) => {
      if (node.kind === "file") found[path] = new TextDecoder().decode(node.bytes);
      if (node.kind === "symlink") found[path] = `-> ${node.target}`;
      if (node.kind !== "directory") return;
      for (const name of [...node.entries.keys()].sort()) {
        visit(node.entries.get(name)!, `${path === "/" ? "" : path}/${name}`);
      }
    };
    if (start) visit(start, under);
    return found;
  }

  #makeOne(path: string, mode: number, existingIsFine: boolean): void {
    const { directory, name, node } = this.#resolve(path, false);
    if (node) {
      if (existingIsFine && this.find(path)?.kind === "directory") return;
      throw new FileError("EEXIST", "mkdir", path);
    }
    this.checkWritable("mkdir", path);
    this.#enter(directory, name, this.#newDirectory(mode));
  }

  /** Fast path for lookups. Returns "other" if the path has a symbolic link or `..` and needs full resolution. */
  #walk(path: string): DiskNode | "other" | undefined {
    let node: DiskNode = this.root;
    for (let at = 1; at < path.length;) {
      const slash = path.indexOf("/", at);
      const end = slash < 0 ? path.length : slash;
      const name = path.slice(at, end);
      at = end + 1;
      if (name === "" || name === ".") continue;
      if (name === "..") return "other";
      if (node.kind !== "directory") return undefined;
      const next: DiskNode | undefined = node.entries.get(name);
      if (next === undefined) return undefined;
      if (next.kind === "symlink") return "other";
      node = next;
    }
    return node;
  }

  #existing(operation: string, path: string, followLast = true): DiskNode {
    const plain = this.#walk(path);
    if (plain !== undefined && plain !== "other") return plain;
    const { node } = this.#resolve(path, followLast);
    if (!node) throw new FileError("ENOENT", operation, path);
    return node;
  }

  #enter(directory: DiskDirectory, name: string, node: DiskNode): void {
    directory.entries.set(name, node);
    this.#touch(directory);
  }

  #touch(directory: DiskDirectory): void {
    directory.modifiedMs = directory.changedMs = this.nowMs();
    directory.isUncommitted = true;
  }

  #unlink(node: DiskNode): void {
    node.links--;
    node.changedMs = this.nowMs();
  }

  #newDirectory(mode: number): DiskDirectory {
    return {
      kind: "directory",
      ...this.#facts(mode),
      entries: new Map(),
      syncedEntries: new Map(),
      isUncommitted: false,
    };
  }

  #facts(mode: number): NodeFacts {
    const nowMs = this.nowMs();
    const times = { modifiedMs: nowMs, changedMs: nowMs };
    return { inode: this.#inodes++, mode, uid: 0, gid: 0, ...times, links: 1 };
  }

  /** Resolves a path to its parent directory and final name. `node` is `undefined` if the final name does not exist. */
  #resolve(path: string, followLast: boolean): Resolved {
    assert(path.startsWith("/"), `a path is absolute: "${path}"`);
    let names = partsOf(path);
    let stack: DiskDirectory[] = [this.root];
    let walked: string[] = [];
    let symlinks = 0;
    while (names.length > 0) {
      const name = names[0];
      const rest = names.slice(1);
      const directory = stack.at(-1)!;
      if (name === "..") {
        if (stack.length > 1) [stack, walked] = [stack.slice(0, -1), walked.slice(0, -1)];
        names = rest;
        continue;
      }
      const node = directory.entries.get(name);
      if (node?.kind === "symlink" && (rest.length > 0 || followLast)) {
        if (++symlinks > symlinksMax) throw new FileError("ELOOP", "resolve", path);
        if (node.target.startsWith("/")) [stack, walked] = [[this.root], []];
        names = [...partsOf(node.target), ...rest];
        continue;
      }
      if (rest.length === 0) {
        return { directory, name, node, path: `/${[...walked, name].join("/")}` };
      }
      if (!node) throw new FileError("ENOENT", "resolve", path);
      if (node.kind !== "directory") throw notADirectory(path);
      stack.push(node);
      walked.push(name);
      names = rest;
    }
    const here = stack.at(-1)!;
    return { directory: stack.at(-2) ?? here, name: "", node: here, path: `/${walked.join("/")}` };
  }
}

interface Resolved {
  readonly directory: DiskDirectory;
  readonly name: string;
  readonly node: DiskNode | undefined;
  readonly path: string;
}

function partsOf(path: string): string[] {
  return path.split("/").filter((part) => part !== "" && part !== ".");
}

function notADirectory(path: string): FileError {
  const code: FileErrorCode = "ENOTDIR";
  return new FileError(code, "resolve", path);
}

function commitBelow(directory: DiskDirectory): void {
  if (directory.isUncommitted) directory.syncedEntries = new Map(directory.entries);
  directory.isUncommitted = false;
  for (const child of directory.entries.values()) {
    if (child.kind === "directory") commitBelow(child);
  }
}

function* everything(
  node: DiskNode,
  entriesOf: (directory: DiskDirectory) => ReadonlyMap<string, DiskNode>,
): Generator<DiskNode> {
  yield node;
  if (node.kind !== "directory") return;
  for (const child of [...entriesOf(node).values()]) yield* everything(child, entriesOf);
}

function concatenate(a: Uint8Array, b: Uint8Array): Uint8Array {
  const both = new Uint8Array(a.length + b.length);
  both.set(a);
  both.set(b, a.length);
  return both;
}
