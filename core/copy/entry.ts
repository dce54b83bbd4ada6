import { Buffer } from "node:buffer";
import type { Chunks } from "./trees.ts";

/**
 * An entry of a directory listing: a file, directory, link, etc. `name` is a path that starts with `.`, the listed
 * directory. It has one character per byte (Latin-1), so that file names in any encoding are preserved.
 */
export interface Entry {
  readonly name: string;
  /** The type letter of find(1): `f` is a file, `d` a directory, `l` a symbolic link, `s` a socket. */
  readonly kind: string;
  readonly inode: string;
  /** The number of hard links to the inode. */
  readonly links: number;
  readonly sizeBytes: number;
  /** The mtime, in fractional seconds since 1970. */
  readonly modified: string;
  /** The ctime. Unlike the mtime, programs cannot set it. */
  readonly changed: string;
  readonly mode: string;
  readonly uid: number;
  readonly gid: number;
  /** Allocated disk space. */
  readonly diskBytes: number;
  /** The target of a symbolic link. */
  readonly target: string;
  /**
   * The part of the line that is used for change detection. Omits the block count, which a file system may change on
   * its own.
   */
  readonly state: string;
}

/**
 * The `-printf` format for find(1). A double slash ends the path, because no path contains one. Sorting the lines
 * bytewise sorts them by path.
 */
export const entryFormat = "%p//%y %i %n %s %T@ %C@ %m %U %G//%b %l\\0";

/** Parses one line of a directory listing. */
export function parseEntry(line: string): Entry {
  const nameEnd = line.indexOf("//");
  const stateEnd = line.indexOf("//", nameEnd + 2);
  const [kind, inode, links, size, modified, changed, mode, uid, gid] = line
    .slice(nameEnd + 2, stateEnd).split(" ");
  const blocksEnd = line.indexOf(" ", stateEnd);
  return {
    name: line.slice(0, nameEnd),
    kind,
    inode,
    links: Number(links),
    sizeBytes: Number(size),
    modified,
    changed,
    mode,
    uid: Number(uid),
    gid: Number(gid),
    diskBytes: Number(line.slice(stateEnd + 2, blocksEnd)) * 512,
    target: line.slice(blocksEnd + 1),
    state: line.slice(0, stateEnd),
  };
}

/** Formats an entry as a listing line, without the terminator. */
export function formatEntry(entry: Omit<Entry, "state">): string {
  const { name, kind, inode, links, sizeBytes, modified, changed, mode, uid, gid } = entry;
  const state = [kind, inode, links, sizeBytes, modified, changed, mode, uid, gid].join(" ");
  return `${name}//${state}//${Math.ceil(entry.diskBytes / 512)} ${entry.target}`;
}

/** Returns the ancestor directories of a path, outermost first. */
export function parentsOf(name: string): string[] {
  const parents: string[] = [];
  for (let at = name.indexOf("/"); at > 0; at = name.indexOf("/", at + 1)) {
    parents.push(name.slice(0, at));
  }
  return parents;
}

/** Splits a byte stream into NUL-terminated lines, and yields them in batches. */
export async function* readLines(bytes: Chunks): AsyncGenerator<readonly string[]> {
  let rest = "";
  for await (const chunk of bytes) {
    const lines = (rest + decodeLatin1(chunk)).split("\0");
    rest = lines.pop()!;
    if (lines.length > 0) yield lines;
  }
}

/** Decodes bytes as Latin-1: one character per byte. */
export function decodeLatin1(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString("latin1");
}

/** Encodes a Latin-1 string as bytes. */
export function encodeLatin1(text: string): Uint8Array {
  return new Uint8Array(Buffer.from(text, "latin1"));
}

/**
 * Decodes a Latin-1 file name as UTF-8, for messages and command lines. Returns `undefined` if it is not valid UTF-8.
 */
export function readableName(name: string): string | undefined {
  try {
    return new TextDecoder("utf-8", { fatal: true }).decode(encodeLatin1(name));
  } catch {
    return undefined;
  }
}
