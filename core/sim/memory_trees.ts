import { createHash } from "node:crypto";
import {
  type Chunks,
  type Complaints,
  type Digest,
  diskFull,
  type FileMetadata,
  formatEntry,
  type Output,
  type OwnerIds,
  type OwnerMap,
  pieceBytes,
  type PieceRange,
  type Trees,
} from "../copy/mod.ts";
import { ProblemError } from "../base/mod.ts";
import { FileError } from "../ports/mod.ts";
import type { Faults } from "./faults.ts";
import type { DiskNode, MemoryDisk } from "./memory_disk.ts";
import type { MemoryFiles } from "./memory_files.ts";
import { type PackedNode, packNode, putNode, settleNode } from "./packed_node.ts";

const letters = { file: "f", directory: "d", symlink: "l" } as const;

/**
 * Copies directory trees on in-memory disks. Each file write or removal is a separate side effect, so a crash or a full
 * disk can occur between or during them. File names must be ASCII.
 */
export class MemoryTrees implements Trees {
  readonly #files: MemoryFiles;
  readonly #faults: Faults;
  readonly #signal: AbortSignal;

  constructor(files: MemoryFiles, faults: Faults, signal: AbortSignal) {
    this.#files = files;
    this.#faults = faults;
    this.#signal = signal;
  }

  check(): Promise<{ readonly canChown: boolean }> {
    return Promise.resolve({ canChown: true });
  }

  /** A simulated host has root and the entries of its `/etc/passwd`, each as a user and as a group. */
  lookUpIds(users: readonly string[], groups: readonly string[]): Promise<OwnerIds> {
    const passwd = this.#files.on("/etc/passwd");
    const file = passwd.disk.find(passwd.at);
    const text = file?.kind === "file" ? new TextDecoder().decode(file.bytes) : "";
    const entries = `root:x:0\n${text}`.split("\n").map((line) => line.split(":"));
    const idsOf = (names: readonly string[]) =>
      Object.fromEntries(
        entries.filter(([name]) => names.includes(name)).map(([name, , id]) => [name, Number(id)]),
      );
    return Promise.resolve({ users: idsOf(users), groups: idsOf(groups) });
  }

  flush(path: string): Promise<void> {
    return this.#write("flush", path, ({ disk }) => disk.syncAll());
  }

  async *list(path: string): Output {
    const lines = await this.#read("list", path, ({ disk, at }) => {
      const found: string[] = [];
      for (const [name, node] of below(disk.find(at)!, ".")) found.push(lineOf(name, node));
      return found;
    });
    yield* inParts(lines.map((each) => `${each}\0`).join(""));
    return [];
  }

  async sort(lines: Chunks, file: string): Promise<void> {
    const sorted = (await textOf(lines)).split("\0").slice(0, -1)
      .sort((a, b) => a < b ? -1 : a > b ? 1 : 0);
    const bytes = encoder.encode(sorted.map((each) => `${each}\0`).join(""));
    await this.#write("sort", file, ({ disk, at }) => {
      disk.removeAll(at);
      disk.writeNew(at, bytes, 0o600, false);
    });
  }

  async *read(file: string): Chunks {
    yield await this.#read("read", file, ({ disk, at }) => disk.readBytes(at));
  }

  async *pack(path: string, names: readonly string[], owners?: OwnerMap): Output {
    const complaints: string[] = [];
    const first = new Map<number, string>();
    for (const name of names) {
      const packed = await this.#read("pack", `${path}/${name}`, ({ disk, at }) => {
        const node = disk.find(at, false);
        if (node === undefined) return complaints.push(`${name} is gone`), undefined;
        const linkOf = node.kind === "file" ? first.get(node.inode) : undefined;
        first.set(node.inode, name);
        return packNode(name, node, linkOf, owners);
      });
      if (packed) yield encoder.encode(`${JSON.stringify(packed)}\n`);
    }
    return complaints;
  }

  async *archive(path: string): Output {
    const names = await this.#read("list", path, ({ disk, at }) => [...below(disk.find(at)!, ".")]);
    return yield* this.pack(path, names.map(([name]) => name));
  }

  async *readArchive(file: string): Output {
    yield* this.read(file);
    return [];
  }

  async unpack(path: string, archive: Chunks): Promise<Complaints> {
    const directories: PackedNode[] = [];
    for await (const line of linesOf(archive)) {
      const packed = JSON.parse(line) as PackedNode;
      const at = `${path}/${packed.name}`;
      await this.#write(
        "unpack",
        at,
        ({ disk, at }) => {
          const { linkOf } = packed;
          putNode(disk, at, packed, linkOf && this.#files.on(plain(`${path}/${linkOf}`)).at);
        },
        ({ disk, at }) => {
          const half = packed.base64?.slice(0, packed.base64.length >> 3 << 2);
          putNode(disk, at, { ...packed, base64: half, modifiedMs: disk.nowMs() });
        },
      );
      if (packed.kind === "directory") directories.push(packed);
    }
    // Set the modification times of directories last, because adding entries changes them.
    for (const packed of directories) {
      await this.#write("unpack", `${path}/${packed.name}`, ({ disk, at }) => {
        settleNode(disk.find(at)!, packed, disk);
      });
    }
    return [];
  }

  async remove(path: string, names: AsyncIterable<readonly string[]>): Promise<Complaints> {
    for await (const some of names) {
      for (const name of some) {
        await this.#write("removeAll", `${path}/${name}`, ({ disk, at }) => disk.removeAll(at));
      }
    }
    return [];
  }

  /** A no-op, because in-memory directories have no extended attributes. */
  recreateDirectory(): Promise<void> {
    return Promise.resolve();
  }

  async *digests(path: string, names: readonly string[]): AsyncGenerator<Digest> {
    for (const name of names) {
      const digest = await this.#read("digests", `${path}/${name}`, ({ disk, at }) => {
        const node = disk.find(at, false);
        if (node === undefined) return undefined;
        const bytes = node.kind === "file" ? node.bytes : new Uint8Array();
        return { name, sizeBytes: bytes.length, attributes: "", pieces: digestOf(bytes) };
      });
      if (digest) yield digest;
    }
  }

  async *readPieces(path: string, name: string, { first, count }: PieceRange): Output {
    yield await this.#read(
      "readPieces",
      `${path}/${name}`,
      ({ disk, at }) =>
        disk.readBytes(at).subarray(first * pieceBytes, (first + count) * pieceBytes),
    );
    return [];
  }

  async writePieces(path: string, name: string, first: number, bytes: Chunks): Promise<void> {
    const offset = first * pieceBytes;
    const pieces = Uint8Array.from((await Array.fromAsync(bytes)).flatMap((each) => [...each]));
    await this.#write("writePieces", `${path}/${name}`, ({ disk, at }) => {
      const file = disk.find(at);
      if (file?.kind !== "file") throw new FileError("ENOENT", "writePieces", at);
      const whole = new Uint8Array(Math.max(file.bytes.length, offset + pieces.length));
      whole.set(file.bytes);
      whole.set(pieces, offset);
      file.bytes = whole;
    });
  }

  setMetadata(path: string, name: string, facts: FileMetadata): Promise<void> {
    return this.#write("settle", `${path}/${name}`, ({ disk, at }) => {
      const file = disk.find(at);
      if (file?.kind !== "file") throw new FileError("ENOENT", "settle", at);
      file.bytes = file.bytes.slice(0, facts.sizeBytes);
      const [uid, gid] = facts.owner ?? [file.uid, file.gid];
      const modifiedMs = Math.round(Number(facts.modified) * 1_000);
      settleNode(file, { uid, gid, mode: parseInt(facts.mode, 8), modifiedMs }, disk);
    });
  }

  sizeOf(path: string): Promise<number> {
    return this.#read("sizeOf", path, ({ disk, at }) => {
      const nodes = [...below(disk.find(at)!, ".")].map(([, node]) => node);
      return nodes.reduce((sum, each) => sum + (each.kind === "file" ? each.bytes.length : 0), 0);
    });
  }

  freeSpace(path: string): Promise<{ readonly bytes: number; readonly files: number }> {
    return this.#read("roomAt", path, () => ({ bytes: Infinity, files: Infinity }));
  }

  #read<T>(operation: string, path: string, read: (place: Place) => T): Promise<T> {
    this.#signal.throwIfAborted();
    return this.#faults.attempt({
      operation,
      subject: path,
      isEffect: false,
      perform: () => read(this.#files.on(plain(path))),
    });
  }

  async #write(
    operation: string,
    path: string,
    change: (place: Place) => void,
    torn?: (place: Place) => void,
  ): Promise<void> {
    this.#signal.throwIfAborted();
    const place = this.#files.on(plain(path));
    try {
      await this.#faults.attempt({
        operation,
        subject: path,
        isEffect: true,
        perform: () => change(place),
        ...(torn && { performTorn: () => torn(place) }),
      });
    } catch (error) {
      const isFull = error instanceof FileError && /^(ENOSPC|EDQUOT)$/.test(error.code);
      throw isFull ? new ProblemError(diskFull(path, error.message)) : error;
    }
  }
}

interface Place {
  readonly disk: MemoryDisk;
  readonly at: string;
}

/** Removes `.` components from a path. Entry names start with `./`, and the root entry is `.`. */
function plain(path: string): string {
  return path.replace(/\/\.(?=\/|$)/g, "");
}

function* below(node: DiskNode, name: string): Generator<readonly [string, DiskNode]> {
  yield [name, node];
  if (node.kind !== "directory") return;
  for (const [each, child] of node.entries) yield* below(child, `${name}/${each}`);
}

function lineOf(name: string, node: DiskNode): string {
  const sizeBytes = node.kind === "file" ? node.bytes.length : 0;
  return formatEntry({
    name,
    kind: letters[node.kind],
    inode: String(node.inode),
    links: node.links,
    sizeBytes,
    modified: secondsOf(node.modifiedMs),
    changed: secondsOf(node.changedMs),
    mode: node.mode.toString(8),
    uid: node.uid,
    gid: node.gid,
    diskBytes: sizeBytes,
    target: node.kind === "symlink" ? node.target : "",
  });
}

function secondsOf(ms: number): string {
  return (ms / 1_000).toFixed(10);
}

function digestOf(bytes: Uint8Array): string {
  const digests: Uint8Array[] = [];
  for (let at = 0; at < bytes.length; at += pieceBytes) {
    digests.push(createHash("sha256").update(bytes.subarray(at, at + pieceBytes)).digest());
  }
  return Uint8Array.from(digests.flatMap((each) => [...each])).toBase64();
}

/** Yields a text in two chunks, so that other events can occur between them. */
function* inParts(text: string): Generator<Uint8Array> {
  const half = text.length >> 1;
  for (const part of [text.slice(0, half), text.slice(half)]) yield encoder.encode(part);
}

async function textOf(bytes: Chunks): Promise<string> {
  let text = "";
  for await (const chunk of bytes) text += decoder.decode(chunk);
  return text;
}

async function* linesOf(bytes: Chunks): AsyncGenerator<string> {
  let rest = "";
  for await (const chunk of bytes) {
    const lines = (rest + decoder.decode(chunk)).split("\n");
    rest = lines.pop()!;
    yield* lines;
  }
}

const encoder = new TextEncoder();
const decoder = new TextDecoder();
