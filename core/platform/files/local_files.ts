import { constants } from "node:fs";
import * as fs from "node:fs/promises";
import { SharedRuns } from "../../base/mod.ts";
import type { FileInfo, Files, ReplaceOptions } from "../../ports/mod.ts";
import { toFileError } from "./file_errors.ts";
import { isAbsence, refuseDirectory, runFileOperation, toFileInfo } from "./_sync_files.ts";

const hasUsualUmask = (Deno.umask() & 0o022) === 0o022;

/**
 * File operations for local disks, without protection against a hung mount.
 *
 * Shared storage is accessed through `IsolatedFiles`.
 */
export class LocalFiles implements Files {
  readonly #directorySyncs = new SharedRuns<string>();

  readText(path: string): Promise<string> {
    return attempt("readText", path, () => Deno.readTextFile(path));
  }

  readBytes(path: string): Promise<Uint8Array> {
    return attempt("readBytes", path, () => Deno.readFile(path));
  }

  readPart(path: string, offset: number, length: number): Promise<Uint8Array> {
    return attempt("readPart", path, async () => {
      const file = await fs.open(path, "r");
      try {
        const bytes = new Uint8Array(length);
        let read = 0;
        while (read < length) {
          const { bytesRead } = await file.read(bytes, read, length - read, offset + read);
          if (bytesRead === 0) break;
          read += bytesRead;
        }
        return bytes.subarray(0, read);
      } finally {
        await file.close();
      }
    });
  }

  writeNew(
    path: string,
    content: string | Uint8Array,
    options?: { mode?: number },
  ): Promise<void> {
    return attempt("writeNew", path, async () => {
      const file = await fs.open(path, "wx", options?.mode ?? 0o644);
      try {
        await writeAll(file, content);
        await file.sync();
      } catch (error) {
        await fs.unlink(path).catch(() => {}); // a partial file would keep a full disk full
        throw error;
      } finally {
        await file.close();
      }
    });
  }

  append(
    path: string,
    content: string | Uint8Array,
    options?: { mode?: number; sync?: boolean },
  ): Promise<void> {
    return attempt("append", path, async () => {
      // One call instead of three, for the many small files of a folder. The umask then yields the same mode.
      if (options === undefined && hasUsualUmask) {
        return await Deno.writeFile(path, bytesOf(content), { append: true });
      }
      const file = await fs.open(path, "a", options?.mode ?? 0o644);
      try {
        await writeAll(file, content);
        if (options?.sync) await file.sync();
      } finally {
        await file.close();
      }
    });
  }

  link(from: string, to: string): Promise<void> {
    return attempt("link", from, () => fs.link(from, to));
  }

  rename(from: string, to: string): Promise<void> {
    return attempt("rename", from, () => fs.rename(from, to));
  }

  // deno-lint-ignore require-await -- the system calls are short, so they run synchronously
  async replace(path: string, content: string, options: ReplaceOptions): Promise<void> {
    runFileOperation("replace", [path, content, options]);
  }

  // deno-lint-ignore require-await -- the system calls are short, so they run synchronously
  async overwrite(path: string, content: string): Promise<void> {
    runFileOperation("overwrite", [path, content]);
  }

  // deno-lint-ignore require-await -- the system calls are short, so they run synchronously
  async recall(path: string): Promise<void> {
    runFileOperation("recall", [path]);
  }

  remove(path: string): Promise<void> {
    return attempt("remove", path, async () => {
      refuseDirectory(await Deno.lstat(path), path);
      await fs.unlink(path);
    });
  }

  makeDirectory(path: string, options?: { mode?: number; parents?: boolean }): Promise<void> {
    return attempt("makeDirectory", path, async () => {
      await fs.mkdir(path, {
        mode: options?.mode ?? 0o755,
        recursive: options?.parents ?? false,
      });
    });
  }

  removeDirectory(path: string): Promise<void> {
    return attempt("removeDirectory", path, () => fs.rmdir(path));
  }

  list(path: string): Promise<string[]> {
    return attempt("list", path, async () => (await fs.readdir(path)).sort());
  }

  stat(path: string): Promise<FileInfo | undefined> {
    return attempt("stat", path, async () => {
      try {
        return toFileInfo(await Deno.lstat(path));
      } catch (error) {
        if (isAbsence(error)) return undefined;
        throw error;
      }
    });
  }

  async statMany(paths: readonly string[]): Promise<Float64Array> {
    const found = await Promise.all(paths.map((path) => this.stat(path)));
    return Float64Array.from(
      found.flatMap((each) => [each?.inode ?? NaN, each?.modifiedMs ?? NaN]),
    );
  }

  realPath(path: string): Promise<string> {
    return attempt("realPath", path, () => fs.realpath(path));
  }

  setMode(path: string, mode: number): Promise<void> {
    return attempt("setMode", path, () => fs.chmod(path, mode));
  }

  setOwner(path: string, uid: number, gid: number): Promise<void> {
    return attempt("setOwner", path, () => fs.lchown(path, uid, gid));
  }

  syncDirectory(path: string): Promise<void> {
    return attempt("syncDirectory", path, () => this.#directorySyncs.run(path, () => sync(path)));
  }
}

async function sync(path: string): Promise<void> {
  const directory = await fs.open(path, constants.O_RDONLY | constants.O_DIRECTORY);
  try {
    await directory.sync();
  } finally {
    await directory.close();
  }
}

async function attempt<T>(operation: string, path: string, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    throw toFileError(error, operation, path);
  }
}

async function writeAll(file: fs.FileHandle, content: string | Uint8Array): Promise<void> {
  const bytes = bytesOf(content);
  for (let written = 0; written < bytes.length;) {
    const { bytesWritten } = await file.write(bytes, written, bytes.length - written);
    written += bytesWritten;
  }
}

function bytesOf(content: string | Uint8Array): Uint8Array {
  return typeof content === "string" ? new TextEncoder().encode(content) : content;
}
