import {
  contextModeOf,
  defaultModeOf,
  fail,
  findEscapingLink,
  type FolderEntry,
  folderLimits,
  parentOf,
} from "../../../base/mod.ts";
import type { Files, Processes } from "../../../ports/mod.ts";
import { describeFailure } from "../../runtime/context/commands.ts";

export interface UnpackPorts {
  readonly files: Files;
  readonly processes: Pick<Processes, "run">;
}

/** Enough for a path and a link target of 4,096 bytes each, with escapes. */
const headerBytesMax = 64 * 1024;
const commandMs = 600_000;
const filesPerBatch = 16;
const linksPerCommand = 100;
const linking = 'while [ $# -gt 0 ]; do ln -sT -- "$1" "$2"; shift 2; done';

/**
 * Writes a folder's stream into a new directory.
 *
 * The stream is untrusted, and the agent may be root. So each entry must be new and in a directory of the same stream, modes are
 * fixed, and links are created last, so that nothing is written through a link. A build context keeps its permission bits, and its
 * links may lead anywhere, because the builder resolves them inside the context.
 */
export async function unpackFolder(
  ports: UnpackPorts,
  chunks: AsyncIterator<Uint8Array>,
  directory: string,
  isBuildContext = false,
): Promise<void> {
  const { files } = ports;
  const stream = new ChunkReader(chunks);
  const kinds = new Map<string, FolderEntry[0]>([["", "directory"]]);
  const links = new Map<string, string>();
  const unfinished: UnfinishedFile[] = [];
  let leftBytes: number = folderLimits.bytesMax;
  await files.makeDirectory(directory);
  await files.setMode(directory, 0o755);
  for (let line = await stream.line(); line !== undefined; line = await stream.line()) {
    const entry = parseEntry(line);
    const [kind, path] = entry;
    if (kinds.has(path) || kinds.get(parentOf(path)) !== "directory") {
      refuse(`"${path}" occurs twice, or is not in a directory of the folder`);
    }
    if (kinds.size > folderLimits.entriesMax) refuse("It has too many entries");
    kinds.set(path, kind);
    const target = `${directory}/${path}`;
    if (entry[0] === "link") {
      links.set(path, entry[2]);
      continue;
    }
    const mode = isBuildContext ? contextModeOf(entry) : defaultModeOf(kind);
    if (entry[0] === "directory") {
      await files.makeDirectory(target);
      await files.setMode(target, mode);
      continue;
    }
    if ((leftBytes -= entry[2]) < 0) refuse("It is too large");
    let piece = await stream.take(entry[2]);
    for (let dueBytes = entry[2] - piece.length; dueBytes > 0; dueBytes -= piece.length) {
      await files.append(target, piece);
      piece = await stream.take(dueBytes);
    }
    if (unfinished.push({ target, piece, mode }) === filesPerBatch) {
      await finishFiles(files, unfinished.splice(0));
    }
  }
  await finishFiles(files, unfinished);
  const escaping = isBuildContext ? undefined : findEscapingLink(links);
  if (escaping !== undefined) refuse(`The link "${escaping}" leads out of the folder`);
  const pairs = [...links].map(([path, target]) => [target, `${directory}/${path}`]);
  for (let at = 0; at < pairs.length; at += linksPerCommand) {
    await run(ports, ["sh", "-ec", linking, "ln", ...pairs.slice(at, at + linksPerCommand).flat()]);
  }
}

/** A file that lacks its last piece and its mode. */
interface UnfinishedFile {
  readonly target: string;
  readonly piece: Uint8Array;
  readonly mode: number;
}

/** Writes concurrently. After an error it waits for the other writes, because the caller removes the directory. */
async function finishFiles(files: Files, batch: readonly UnfinishedFile[]): Promise<void> {
  const results = await Promise.allSettled(batch.map(async ({ mode, piece, target }) => {
    await files.append(target, piece);
    await files.setMode(target, mode);
  }));
  for (const each of results) if (each.status === "rejected") throw each.reason;
}

/** Flushes an unpacked folder to the disk. One call for all files is far quicker than an fsync for each file. */
export function syncFolder(ports: UnpackPorts, directory: string): Promise<void> {
  return run(ports, ["sync", "--file-system", directory]);
}

function parseEntry(line: string): FolderEntry {
  let entry: unknown;
  try {
    entry = JSON.parse(line);
  } catch {
    refuse("An entry is not JSON");
  }
  const [kind, path, detail]: unknown[] = Array.isArray(entry) ? entry : [];
  const isText = (value: unknown): value is string =>
    typeof value === "string" && value !== "" && value.isWellFormed() && !value.includes("\0");
  const isValid = isText(path) && path.split("/").every((part) => !/^\.{0,2}$/.test(part)) &&
    (kind === "directory" || (kind === "link" && isText(detail)) ||
      ((kind === "file" || kind === "executable") && Number.isSafeInteger(detail) &&
        Number(detail) >= 0));
  return isValid ? entry as FolderEntry : refuse(`The entry ${line.slice(0, 200)} is invalid`);
}

async function run({ processes }: UnpackPorts, argv: readonly string[]): Promise<void> {
  const result = await processes.run({ argv, timeoutMs: commandMs });
  if (result.exit === 0) return;
  fail("AGENT_STEP_FAILED", {
    what: `Cannot unpack a folder: ${describeFailure(argv.slice(0, 3), result, commandMs)}`,
    fix: "Check that the host's disk is writable and has free space",
  });
}

function refuse(why: string): never {
  fail("STATE_PACKAGE_DAMAGED", {
    what: `Cannot unpack a folder. ${why}`,
    fix: "Deploy the service again from its source",
  });
}

class ChunkReader {
  #rest: Uint8Array = new Uint8Array();

  constructor(private readonly chunks: AsyncIterator<Uint8Array>) {}

  /** Returns `undefined` at the end of the stream. */
  async line(): Promise<string | undefined> {
    if (!await this.#fill()) return undefined;
    const decoder = new TextDecoder();
    for (let text = ""; text.length <= headerBytesMax;) {
      const end = await this.#fill() ? this.#rest.indexOf(0x0a) : -1;
      text += decoder.decode(await this.take(end < 0 ? Infinity : end + 1), { stream: true });
      if (end >= 0) return text;
    }
    return refuse("An entry is too long");
  }

  /** Returns at least one byte, unless `bytesMax` is 0. */
  async take(bytesMax: number): Promise<Uint8Array> {
    if (bytesMax > 0 && !await this.#fill()) refuse("It ends within an entry");
    const piece = this.#rest.subarray(0, bytesMax);
    this.#rest = this.#rest.subarray(piece.length);
    return piece;
  }

  async #fill(): Promise<boolean> {
    while (this.#rest.length === 0) {
      const { done, value } = await this.chunks.next();
      if (done) return false;
      this.#rest = value;
    }
    return true;
  }
}
