import { joinPath } from "../resolve/source_files.ts";
import { entryPath, ExtractionBudget } from "./limits.ts";
import {
  type ArchiveMember,
  type ArchiveSource,
  type ByteStream,
  GunzipStream,
  SourceStream,
} from "./source.ts";
import {
  ArchiveError,
  blockBytes,
  decodeName,
  readPaxRecords,
  readTarHeader,
  type TarHeader,
} from "../../base/mod.ts";

/** The maximum size of an extended header. These headers mainly hold file names, so 1 MiB is ample. */
const extendedBytesMax = 1024 * 1024;

/** Limits for caching small files while scanning a gzipped archive: per file and in total. */
const cacheLimits = { fileBytesMax: 1024 * 1024, bytesMax: 32 * 1024 * 1024 } as const;

/** Lists the files of a tar archive. Links within the archive are resolved, and links that escape it are rejected. */
export async function readTar(
  source: ArchiveSource,
  budget: ExtractionBudget,
): Promise<ArchiveMember[]> {
  const read = (offset: number, length: number) => source.read(offset, length);
  return await scan(new SourceStream(source), budget, (header, offset) => ({
    read: async () => await requireFullContent(read(offset, header.sizeBytes), header),
  }));
}

/** Lists the files of a gzipped tar archive. Reading a large file decompresses the archive again from the start. */
export async function readTarGz(
  source: ArchiveSource,
  budget: ExtractionBudget,
): Promise<ArchiveMember[]> {
  let held = 0;
  const stream = new GunzipStream(source, new ExtractionBudget());
  return await scan(stream, budget, async (header, offset) => {
    const isCached = header.sizeBytes <= cacheLimits.fileBytesMax &&
      held + header.sizeBytes <= cacheLimits.bytesMax;
    if (isCached) {
      held += header.sizeBytes;
      const bytes = await requireFullContent(stream.take(header.sizeBytes), header);
      return { taken: bytes.length, read: () => Promise.resolve(bytes) };
    }
    return {
      read: async () => {
        const restarted = new GunzipStream(source, new ExtractionBudget());
        await restarted.skip(offset);
        return await requireFullContent(restarted.take(header.sizeBytes), header);
      },
    };
  });
}

async function requireFullContent(
  bytes: Promise<Uint8Array>,
  header: TarHeader,
): Promise<Uint8Array> {
  const found = await bytes;
  if (found.length < header.sizeBytes) throw new ArchiveError("it is cut off", header.name);
  return found;
}

/** A deferred reader for a file's content. `taken` is the number of content bytes already consumed from the stream. */
interface Content {
  readonly taken?: number;
  read(): Promise<Uint8Array>;
}

async function scan(
  stream: ByteStream,
  budget: ExtractionBudget,
  contentOf: (header: TarHeader, offset: number) => Content | Promise<Content>,
): Promise<ArchiveMember[]> {
  const members: ArchiveMember[] = [];
  const links: Link[] = [];
  for await (const { header, offset, advance } of headersOf(stream)) {
    budget.addEntry();
    const path = entryPath(header.name);
    if (header.type === "1" || header.type === "2") {
      links.push({ path: path ?? header.name, target: linkTarget(header) });
    } else if (path !== undefined && (header.type === "0" || header.type === "7")) {
      budget.addBytes(header.sizeBytes);
      const content = await contentOf(header, offset);
      advance(content.taken ?? 0);
      members.push({ path, sizeBytes: header.sizeBytes, read: content.read });
    } else if (path !== undefined && header.type !== "5") {
      throw new ArchiveError(
        `it is ${kinds[header.type] ?? "of an unknown kind"}, not a file`,
        header.name,
      );
    }
  }
  return [...members, ...resolveLinks(members, links)];
}

const kinds: Readonly<Record<string, string>> = {
  3: "a device",
  4: "a device",
  6: "a pipe",
  S: "a sparse file",
};

interface TarEntry {
  readonly header: TarHeader;
  /** The offset of the entry's content in the archive. */
  readonly offset: number;
  /** Records how many bytes of the content the caller has consumed from the stream. */
  readonly advance: (taken: number) => void;
}

/** Iterates over the tar headers, merging pax and GNU extended headers into the header that follows them. */
export async function* headersOf(stream: ByteStream): AsyncGenerator<TarEntry> {
  let offset = 0;
  let extension: Partial<TarHeader> = {};
  for (;;) {
    const block = await stream.take(blockBytes);
    offset += blockBytes;
    const header = block.length === 0 ? undefined : readTarHeader(block);
    if (!header) return;
    if ("xgLK".includes(header.type)) {
      if (header.sizeBytes > extendedBytesMax) {
        throw new ArchiveError("an extended header is larger than 1 MiB");
      }
      const content = await requireFullContent(stream.take(header.sizeBytes), header);
      if (header.type !== "g") extension = { ...extension, ...extensionOf(header, content) };
      offset += await skipRest(stream, header.sizeBytes, header.sizeBytes);
      continue;
    }
    // A sparse file's map can continue in extension blocks. Each block has a flag that indicates whether another
    // follows.
    for (let more = header.type === "S" && block[482] !== 0; more; offset += blockBytes) {
      more = (await stream.take(blockBytes))[504] === 1;
    }
    const extended = { ...header, ...extension };
    extension = {};
    let taken = 0;
    yield { header: extended, offset, advance: (length) => taken = length };
    // Links and folders have no content, regardless of their size field.
    const size = "125".includes(extended.type) ? 0 : extended.sizeBytes;
    offset += await skipRest(stream, size, taken);
  }
}

function extensionOf(header: TarHeader, content: Uint8Array): Partial<TarHeader> {
  if (header.type === "L" || header.type === "K") {
    const text = decodeName(content).replace(/\0.*$/s, "");
    return header.type === "L" ? { name: text } : { linkName: text };
  }
  const records = readPaxRecords(content);
  const [path, linkName, size] = ["path", "linkpath", "size"].map((each) => records.get(each));
  if (size !== undefined && !/^\d{1,15}$/.test(size)) {
    throw new ArchiveError("an extended header is damaged", header.name);
  }
  return {
    ...(path === undefined ? {} : { name: path }),
    ...(linkName === undefined ? {} : { linkName }),
    ...(size === undefined ? {} : { sizeBytes: Number(size) }),
  };
}

/** Skips the rest of an entry's content and padding. Returns the padded size of the content. */
async function skipRest(stream: ByteStream, size: number, taken: number): Promise<number> {
  const blocks = Math.ceil(size / blockBytes) * blockBytes;
  await stream.skip(blocks - taken);
  return blocks;
}

interface Link {
  readonly path: string;
  readonly target: string;
}

/** Resolves links, including chains of links, to archive members. Dangling links are dropped. */
function resolveLinks(members: readonly ArchiveMember[], links: readonly Link[]): ArchiveMember[] {
  const byPath = new Map(members.map((each) => [each.path, each]));
  const result: ArchiveMember[] = [];
  for (const { path, target } of links) {
    const found = byPath.get(target);
    if (!found) continue;
    const member = { ...found, path };
    result.push(member);
    if (!byPath.has(path)) byPath.set(path, member);
  }
  return result;
}

function linkTarget({ name, type, linkName }: TarHeader): string {
  const target = type === "1" ? joinPath("", linkName) : joinPath(name, linkName);
  if (linkName.startsWith("/") || target.startsWith("../") || target === "..") {
    throw new ArchiveError("it is a link that leaves the archive", name);
  }
  return target;
}

/** Returns the position of each file in an uncompressed tar archive, without reading the files. Links are resolved. */
export async function listTar(
  source: ArchiveSource,
): Promise<ReadonlyMap<string, { readonly offset: number; readonly sizeBytes: number }>> {
  const files = new Map<string, { offset: number; sizeBytes: number }>();
  const links: Link[] = [];
  for await (const { header, offset } of headersOf(new SourceStream(source))) {
    const path = joinPath("", header.name);
    if ("12".includes(header.type)) links.push({ path, target: linkTarget(header) });
    else if (header.type === "0") files.set(path, { offset, sizeBytes: header.sizeBytes });
  }
  for (const { path, target } of links) if (files.has(target)) files.set(path, files.get(target)!);
  return files;
}
