/**
 * File operations for NFS. They open files with `O_DIRECT`, which makes Linux ask a server of version 4.1 or newer for no delegation
 * (`nfs4_map_atomic_open_share()` in fs/nfs/nfs4proc.c). A delegation would block other hosts for a whole lease if this host died.
 * NFS needs no alignment for direct I/O.
 */

/** The operations of `syncFiles` that open a file. */
export const nfsFiles = {
  readText: (path: string): string =>
    new TextDecoder("utf-8", { ignoreBOM: true }).decode(nfsFiles.readBytes(path)),

  readBytes: (path: string): Uint8Array => nfsFiles.readPart(path, 0, Infinity),

  readPart(path: string, offset: number, length: number): Uint8Array {
    return withFile(path, fs().constants.O_RDONLY, undefined, (file) => {
      const bytes = new Uint8Array(
        Math.max(0, Math.min(length, fs().fstatSync(file).size - offset)),
      );
      for (let read = 0; read < bytes.length;) {
        const count = fs().readSync(file, bytes, read, bytes.length - read, offset + read);
        if (count === 0) return bytes.slice(0, read);
        read += count;
      }
      return bytes;
    });
  },

  writeNew(path: string, content: string | Uint8Array, options?: { mode?: number }): void {
    const { O_CREAT, O_EXCL, O_WRONLY } = fs().constants;
    withFile(path, O_WRONLY | O_CREAT | O_EXCL, options?.mode, (file) => {
      try {
        writeAt(file, content, 0);
      } catch (error) {
        fs().rmSync(path, { force: true }); // On a full disk, a torn file would keep the disk full.
        throw error;
      }
    });
  },

  /** NFS refuses `O_APPEND` with `O_DIRECT`. Each file of the state has only one writer, so the file's size is a safe offset. */
  append(path: string, content: string | Uint8Array, options?: { mode?: number }): void {
    const { O_CREAT, O_WRONLY } = fs().constants;
    withFile(path, O_WRONLY | O_CREAT, options?.mode, (file) => {
      writeAt(file, content, fs().fstatSync(file).size);
    });
  },

  overwrite(path: string, content: string): void {
    withFile(path, fs().constants.O_WRONLY, undefined, (file) => writeAt(file, content, 0));
  },

  recall: (path: string): void => withFile(path, fs().constants.O_WRONLY, undefined, () => {}),
};

/** Deno's own calls cannot set `O_DIRECT`. This module costs 5 MB, so it is loaded only on NFS. */
const fs = () => process.getBuiltinModule("node:fs");

function withFile<T>(
  path: string,
  flags: number,
  mode: number | undefined,
  use: (file: number) => T,
): T {
  const file = fs().openSync(path, flags | fs().constants.O_DIRECT, mode ?? 0o644);
  try {
    return use(file);
  } finally {
    fs().closeSync(file);
  }
}

/** A direct write returns after the server has committed the data, so it needs no fsync. */
function writeAt(file: number, content: string | Uint8Array, offset: number): void {
  const bytes = typeof content === "string" ? new TextEncoder().encode(content) : content;
  for (let written = 0; written < bytes.length;) {
    written += fs().writeSync(file, bytes, written, bytes.length - written, offset + written);
  }
}
