import { fail } from "../../base/mod.ts";
interface PathInfo {
  readonly kind: "file" | "directory";
  readonly sizeBytes: number;
  readonly executable: boolean;
  readonly isPrivate: boolean;
}

interface DirectoryEntry extends Pick<PathInfo, "sizeBytes" | "executable"> {
  readonly name: string;
  readonly kind: "file" | "directory" | "link" | "other";
  readonly target?: string;
  /** The permission bits. */
  readonly mode?: number;
  readonly stamp?: string;
}

/** The coarsest resolution of file times, which FAT has. */
const timeResolutionMs = 2_000;

/** File access for the CLI user. Relative paths are resolved from the working directory. */
export const userFiles = {
  read: (path: string): Promise<Uint8Array> => Deno.readFile(path),

  /** Reads up to `length` bytes at an offset. Returns fewer bytes at the end of the file. */
  // deno-lint-ignore require-await -- synchronous calls are several times faster for many small files
  async readPart(path: string, offset: number, length: number): Promise<Uint8Array> {
    const file = Deno.openSync(path);
    try {
      file.seekSync(offset, Deno.SeekMode.Start);
      const bytes = new Uint8Array(length);
      let count = 0;
      while (count < length) {
        const step = file.readSync(bytes.subarray(count));
        if (step === null) break;
        count += step;
      }
      return bytes.subarray(0, count);
    } finally {
      file.close();
    }
  },

  write: (path: string, text: string): Promise<void> => Deno.writeTextFile(path, text),

  /** Writes a new file, and creates its parent folders. Fails if the path exists. */
  async create(
    path: string,
    bytes: Uint8Array,
    { executable }: { readonly executable: boolean },
  ): Promise<void> {
    await Deno.mkdir(path.slice(0, path.lastIndexOf("/") + 1) || ".", { recursive: true });
    await Deno.writeFile(path, bytes, { createNew: true, mode: executable ? 0o755 : 0o644 });
  },

  /** Starts an atomic write of a private file. The data goes to `PATH.part`, which `finish()` renames. */
  async begin(path: string) {
    const existing = await Deno.stat(path).catch(() => undefined);
    if (existing?.isDirectory) {
      throw new Deno.errors.IsADirectory(`"${path}" is a folder`);
    }
    // A rename would replace a device such as /dev/null, or a link such as /dev/stdout.
    const isStream = existing !== undefined && !existing.isFile;
    const target = existing?.isFile ? await Deno.realPath(path) : path;
    const begun = isStream ? path : `${target}.part`;
    const file = await Deno.open(begun, { write: true, create: true, truncate: true, mode: 0o600 });
    return {
      async write(bytes: Uint8Array): Promise<void> {
        for (let at = 0; at < bytes.length;) at += await file.write(bytes.subarray(at));
      },
      async finish(): Promise<void> {
        if (isStream) return file.close();
        await file.sync();
        file.close();
        await Deno.rename(begun, target);
      },
      async discard(): Promise<void> {
        file.close();
        if (!isStream) await Deno.remove(begun);
      },
    };
  },

  /** Returns the sorted names in a directory. */
  async list(path: string): Promise<string[]> {
    const entries = await Array.fromAsync(Deno.readDir(path));
    return entries.map((each) => each.name).sort();
  },

  /** Returns the entries of a directory, sorted by name. Synchronous calls are several times faster for many small files. */
  async entries(directory: string): Promise<DirectoryEntry[]> {
    return (await userFiles.list(directory)).map((name) => {
      const path = `${directory}/${name}`;
      const { isFile, isDirectory, isSymlink, size, mode, dev, ino, ctime, mtime } = Deno.lstatSync(
        path,
      );
      const times = [ctime, mtime].map((time) => time?.getTime() ?? Infinity);
      const isSettled = Math.max(...times) < Date.now() - timeResolutionMs;
      return {
        name,
        kind: isFile ? "file" : isDirectory ? "directory" : isSymlink ? "link" : "other",
        sizeBytes: size,
        executable: ((mode ?? 0) & 0o111) !== 0,
        ...(mode !== null && { mode: mode & 0o777 }),
        ...(isSettled && { stamp: [dev, ino, ...times].join() }),
        ...(isSymlink && { target: Deno.readLinkSync(path) }),
      };
    });
  },

  /** Follows symbolic links. Returns `undefined` if the path is missing, or is neither a file nor a directory. */
  async stat(path: string): Promise<PathInfo | undefined> {
    const info = await Deno.stat(path).catch(({ code, message }) => {
      // An error without a code means that no file can have this name.
      if (["ENOENT", "ENOTDIR", "ENAMETOOLONG", undefined].includes(code)) return undefined;
      fail("CLI_FILE", {
        what: `Cannot read "${path}"`,
        why: code === "EACCES" ? "This user may not enter a folder on the way to it" : message,
        fix: "Check the path, its links and the permissions of its folders",
      });
    });
    if (!info || !(info.isFile || info.isDirectory)) return undefined;
    return {
      kind: info.isFile ? "file" : "directory",
      sizeBytes: info.size,
      executable: ((info.mode ?? 0) & 0o111) !== 0,
      isPrivate: ((info.mode ?? 0o644) & 0o044) === 0,
    };
  },
};
