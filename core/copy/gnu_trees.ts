import { fail } from "../base/mod.ts";
import type { CommandResult, Files, Processes, Random } from "../ports/mod.ts";
import { digestFiles } from "./digest_files.ts";
import { encodeLatin1, entryFormat, readableName } from "./entry.ts";
import {
  type ExitStatus,
  failCommand,
  failWrite,
  isFull,
  outputOf,
  runCommand,
  runToEnd,
  toExitStatus,
} from "./run_command.ts";
import {
  type Chunks,
  type Complaints,
  type Digest,
  type FileMetadata,
  type Output,
  type OwnerIds,
  type OwnerMap,
  pieceBytes,
  type PieceRange,
  type Trees,
} from "./trees.ts";

/** Timeout for commands that can take long, such as scanning many files or syncing a slow disk. */
const longTimeoutMs = 60 * 60 * 1_000;
const shortTimeoutMs = 30_000;

/** The tar options that preserve ACLs, extended attributes and numeric owners, for both packing and unpacking. */
export const preserveOptions = [
  "--acls",
  "--xattrs",
  "--xattrs-include=*",
  "--numeric-owner",
] as const;

/** Makes tar's records as large as a pipe buffer (64 KiB), because each chunk has a fixed overhead. */
const blocking = "--blocking-factor=128";

const createAll = [
  "tar",
  "--create",
  blocking,
  "--file=-",
  "--format=posix",
  "--pax-option=delete=atime,delete=ctime",
  "--sparse",
  ...preserveOptions,
] as const;

export interface GnuTreesParts {
  readonly random: Random;
  readonly files: Files;
  readonly processes: Processes;
  /** A directory for small temporary files. */
  readonly temporary: string;
}

/** Implements `Trees` with GNU tar, GNU find and coreutils, which nearly every host has. */
export class GnuTrees implements Trees {
  readonly #parts: GnuTreesParts;
  readonly #signal: AbortSignal;

  constructor(parts: GnuTreesParts, signal: AbortSignal) {
    this.#parts = parts;
    this.#signal = signal;
  }

  async check(): Promise<{ readonly canChown: boolean }> {
    for (const [tool, maker] of [["tar", "GNU tar"], ["find", "GNU findutils"]]) {
      const { stdout, stderr, failure } = await this.#run([tool, "--version"]);
      if (stdout.includes(maker)) continue;
      const [first] = `${stdout}${stderr}`.split("\n");
      fail("COPY_TOOLS", {
        what: `Cannot copy directories on this host: ${maker} is missing`,
        why: failure ? `Command "${tool}" not found` : `"${tool}" is another program: ${first}`,
        fix: "Install GNU tar and findutils, for example: apt install tar findutils",
      });
    }
    const { stdout } = await this.#run(["id", "--user"]);
    return { canChown: stdout.trim() === "0" };
  }

  async lookUpIds(users: readonly string[], groups: readonly string[]): Promise<OwnerIds> {
    const find = async (database: string, names: readonly string[]) => {
      const found: [string, number][] = [];
      for (const name of names) {
        const { exit, stdout } = await this.#run(["getent", database, "--", name]);
        if (exit === 0) found.push([name, Number(stdout.split(":")[2])]);
      }
      return Object.fromEntries(found);
    };
    return { users: await find("passwd", users), groups: await find("group", groups) };
  }

  async flush(path: string): Promise<void> {
    const result = await this.#run(["sync", "--file-system", "."], path, longTimeoutMs);
    if (result.exit !== 0) failCommand(`write "${path}" to disk`, toExitStatus(result));
  }

  list(path: string): Output {
    const recovered = ["(", "-path", "./lost+found", "-type", "d", "-prune", ")"];
    const argv = ["find", ".", "-xdev", ...recovered, "-o", "-printf", entryFormat];
    return outputOf(this.#stream(argv, path), 1, `list "${path}"`);
  }

  async sort(lines: Chunks, file: string): Promise<void> {
    const directory = file.slice(0, file.lastIndexOf("/"));
    const argv = [
      "sort",
      "--zero-terminated",
      "--buffer-size=64M",
      `--temporary-directory=${directory}`,
      `--output=${file}`,
    ];
    const ended = await this.#toEnd(argv, directory, lines);
    if (ended.exit !== 0) failWrite(`write "${file}"`, directory, ended);
  }

  read(file: string): Chunks {
    return outputOf(this.#stream(["cat", "--", file], "/"), 0, `read "${file}"`);
  }

  async *pack(path: string, names: readonly string[], owners?: OwnerMap): Output {
    const maps = owners ? await this.#writeMaps(owners) : [];
    try {
      const argv = [
        ...createAll,
        ...maps.map(({ option, file }) => `${option}=${file}`),
        "--null",
        "--no-recursion",
        "--verbatim-files-from",
        "--files-from=-",
      ];
      return yield* outputOf(this.#stream(argv, path, nulTerminated(names)), 2, `read "${path}"`);
    } finally {
      for (const { file } of maps) await this.#parts.files.remove(file).catch(() => {});
    }
  }

  archive(path: string): Output {
    const argv = [...createAll, "--anchored", "--exclude=./lost+found", "."];
    return outputOf(this.#stream(argv, path), 2, `read "${path}"`);
  }

  async *readArchive(file: string): Output {
    const head = ["od", "--address-radix=n", "--format=x1", "--read-bytes=6", "--", file];
    const { stdout } = await this.#run(head);
    const start = stdout.replaceAll(/\s/g, "");
    const tool = decompressors.find(({ magic }) => start.startsWith(magic))?.tool;
    if (tool !== undefined && (await this.#run([tool, "--version"])).failure) {
      fail("COPY_TOOLS", {
        what: `Cannot unpack "${file}": command "${tool}" not found`,
        fix: `Install ${tool}, or unpack the file elsewhere first`,
      });
    }
    const argv = tool ? [tool, "--decompress", "--stdout", "--", file] : ["cat", "--", file];
    const output = outputOf(this.#stream(argv, "/"), 0, `read "${file}"`);
    let zeros = 0;
    let next = await output.next();
    for (; !next.done; next = await output.next()) {
      const last = trailingZeros(next.value);
      zeros = last === next.value.length ? zeros + last : last;
      yield next.value;
    }
    // tar reports no error if an archive is truncated between two files, so check for the end marker.
    return zeros < archiveEndBytes ? ["The archive is incomplete: its end is missing"] : next.value;
  }

  async unpack(path: string, archive: Chunks): Promise<Complaints> {
    const argv = [
      "tar",
      "--extract",
      blocking,
      "--file=-",
      ...preserveOptions,
      "--same-permissions",
      // Entries can arrive in any order, so set a directory's mtime only after all of its entries are extracted.
      "--delay-directory-restore",
    ];
    const ended = await this.#toEnd(argv, path, archive);
    const lost = ended.complaints.find((each) =>
      /Cannot set '(?!security\.(selinux|ima|evm)')[^']*' extended attribute/.test(each)
    );
    if (lost !== undefined) {
      fail("COPY_INCOMPLETE", {
        what: `Cannot preserve the extended attributes of files in "${path}"`,
        why: lost,
        fix: "Use a file system that supports extended attributes and access control lists",
      });
    }
    if (ended.exit === 0) return [];
    if (ended.exit > 2 || isFull(ended)) failWrite(`write to "${path}"`, path, ended);
    return ended.complaints;
  }

  async remove(path: string, names: AsyncIterable<readonly string[]>): Promise<Complaints> {
    const remove = ["rm", "--recursive", "--force", "--one-file-system", "--"];
    const argv = ["xargs", "--null", "--no-run-if-empty", ...remove];
    const input = (async function* () {
      for await (const some of names) yield* nulTerminated(some);
    })();
    const { exit, complaints } = await this.#toEnd(argv, path, input);
    return exit === 0 ? [] : complaints;
  }

  async recreateDirectory(path: string, name: string): Promise<void> {
    // If this is interrupted, the next round removes the temporary directory, because the source does not have it.
    const fresh = "./.khutulun-renewed";
    const children = ["find", "{}", "-mindepth", "1", "-maxdepth", "1", "-print0"];
    const forName = ["xargs", "--null", "--replace={}"];
    const steps = [
      { argv: ["mkdir", "--", fresh], input: nulTerminated([]) },
      {
        argv: ["xargs", "--null", "--no-run-if-empty", "mv", `--target-directory=${fresh}`, "--"],
        input: this.#stream([...forName, ...children], path, nulTerminated([name])),
      },
      { argv: [...forName, "rmdir", "--", "{}"], input: nulTerminated([name]) },
      {
        argv: [...forName, "mv", "--no-target-directory", "--", fresh, "{}"],
        input: nulTerminated([name]),
      },
    ];
    for (const { argv, input } of steps) {
      const ended = await this.#toEnd(argv, path, input);
      if (ended.exit !== 0) failWrite(`write to "${path}"`, path, ended);
    }
  }

  digests(
    path: string,
    names: readonly string[],
    onRead?: (bytes: number) => void,
  ): AsyncGenerator<Digest> {
    return digestFiles(this.pack(path, names), onRead);
  }

  readPieces(path: string, name: string, { first, count }: PieceRange): Output {
    const argv = ["dd", `if=${textName(name)}`, ...blocks, `skip=${first}`, `count=${count}`];
    return outputOf(this.#stream(argv, path), 1, `read "${path}"`);
  }

  async writePieces(path: string, name: string, first: number, bytes: Chunks): Promise<void> {
    const into = [`of=${textName(name)}`, `seek=${first}`, "conv=notrunc", "iflag=fullblock"];
    const ended = await this.#toEnd(["dd", ...blocks, ...into], path, bytes);
    if (ended.exit !== 0) failWrite(`write to "${path}"`, path, ended);
  }

  async setMetadata(
    path: string,
    name: string,
    { sizeBytes, mode, owner, modified }: FileMetadata,
  ): Promise<void> {
    const file = textName(name);
    const commands = [
      ["truncate", "--no-create", `--size=${sizeBytes}`, "--", file],
      ...(owner ? [["chown", "--no-dereference", owner.join(":"), "--", file]] : []),
      // chown clears the setuid and setgid bits, so chmod must follow it.
      ["chmod", mode, "--", file],
      ["touch", "--no-create", `--date=@${modified}`, "--", file],
    ];
    for (const argv of commands) {
      const result = await this.#run(argv, path);
      if (result.exit !== 0) failWrite(`write to "${path}"`, path, toExitStatus(result));
    }
  }

  async sizeOf(path: string): Promise<number> {
    const argv = ["du", "--summarize", "--block-size=1", "."];
    const result = await this.#run(argv, path, longTimeoutMs);
    const size = parseInt(result.stdout);
    // Ignore the exit code: du fails if files vanish during the scan, but still prints a total.
    return Number.isNaN(size) ? failCommand(`measure "${path}"`, toExitStatus(result)) : size;
  }

  async freeSpace(path: string): Promise<{ readonly bytes: number; readonly files: number }> {
    const argv = ["df", "--block-size=1", "--output=avail,iavail,itotal", "."];
    const result = await this.#run(argv, path);
    const [bytes, files, filesMax] = result.stdout.trim().split("\n").at(-1)!.trim().split(/\s+/);
    if (result.exit !== 0) failCommand(`measure the disk of "${path}"`, toExitStatus(result));
    // File systems that allocate inodes dynamically report a total of 0.
    return { bytes: Number(bytes), files: Number(filesMax) > 0 ? Number(files) : Infinity };
  }

  #stream(
    argv: readonly string[],
    cwd: string,
    input?: Chunks,
  ): AsyncGenerator<Uint8Array, ExitStatus> {
    return runCommand(this.#parts.processes, { argv, cwd, input }, this.#signal);
  }

  #toEnd(argv: readonly string[], cwd: string, input?: Chunks): Promise<ExitStatus> {
    return runToEnd(this.#parts.processes, { argv, cwd, input }, this.#signal);
  }

  async #run(
    argv: readonly string[],
    cwd = "/",
    timeoutMs = shortTimeoutMs,
  ): Promise<CommandResult> {
    const command = { argv, cwd, timeoutMs, env: { LC_ALL: "C" } };
    const result = await this.#parts.processes.run(command, this.#signal);
    this.#signal.throwIfAborted();
    return result;
  }

  /** Writes the uid and gid mappings to temporary files, because tar reads them only from files. */
  async #writeMaps({ users, groups }: OwnerMap) {
    const { files, random, temporary } = this.#parts;
    const maps = [
      { option: "--owner-map", numbers: users },
      { option: "--group-map", numbers: groups },
    ].filter(({ numbers }) => numbers.length > 0);
    const name = random.bytes(8).toHex();
    const written: { readonly option: string; readonly file: string }[] = [];
    for (const { option, numbers } of maps) {
      const file = `${temporary}/${name}${option}`;
      const text = numbers.map(([from, to]) => `+${from} +${to}\n`).join("");
      await files.makeDirectory(temporary, { parents: true, mode: 0o700 });
      await files.writeNew(file, text, { mode: 0o600 });
      written.push({ option, file });
    }
    return written;
  }
}

/** A tar archive ends with at least two zero blocks. */
const archiveEndBytes = 1_024;

function trailingZeros(bytes: Uint8Array): number {
  let count = 0;
  while (count < bytes.length && bytes[bytes.length - 1 - count] === 0) count++;
  return count;
}

/** The magic number and the decompression command of each supported format. */
const decompressors = [
  { magic: "1f8b", tool: "gzip" },
  { magic: "28b52ffd", tool: "zstd" },
  { magic: "fd377a585a00", tool: "xz" },
  { magic: "425a68", tool: "bzip2" },
] as const;

const blocks = [`bs=${pieceBytes}`, "status=none"] as const;

/**
 * Converts a file name to a command argument. Only files with valid UTF-8 names are copied in pieces: see
 * `readableName`.
 */
function textName(name: string): string {
  return readableName(name)!;
}

async function* nulTerminated(names: readonly string[]): AsyncGenerator<Uint8Array> {
  if (names.length > 0) yield encodeLatin1(names.join("\0") + "\0");
}
