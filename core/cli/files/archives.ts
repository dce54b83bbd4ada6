import { fail, formatBytes, joinPath, normalPath, type Outcome } from "../../base/mod.ts";
import { ProblemsError } from "../../api/mod.ts";
import type { ArchiveSource, OpenedArchive } from "../../tosca/mod.ts";
import { isUrl, type RemoteFiles } from "./remote_files.ts";
import type { CliEnvironment } from "../environment.ts";
import { noSuchPath, readFile } from "./user_files.ts";

/** Maximum total size of an archive, or of a folder that is uploaded whole. */
export const archiveBytesMax = 64 * 1024 * 1024;

/** The size of the read-ahead buffer for archives. */
const windowBytes = 256 * 1024;

/** Whether a path is an archive, or a folder with the layout of a CSAR archive. */
export async function isPackage(env: CliEnvironment, path: string): Promise<boolean> {
  if (/\.(csar|zip|tar|tar\.gz|tgz)$/i.test(path.replace(/[?#].*$/, ""))) return true;
  if (isUrl(path) || (await env.files.stat(path))?.kind !== "directory") return false;
  for (const meta of ["TOSCA.meta", "TOSCA-Metadata/TOSCA.meta"]) {
    if ((await env.files.stat(joinPath(path, meta)))?.kind === "file") return true;
  }
  return false;
}

/** Opens an archive or a CSAR folder. A local archive is read lazily. */
export async function openPackage(env: CliEnvironment, remote: RemoteFiles, path: string) {
  const { openArchive, openArchiveFrom, openFolder } = await import("../../tosca/mod.ts");
  if (isUrl(path)) return unwrap(await openArchive(await remote.require(path), path));
  const info = await env.files.stat(path) ?? noSuchPath(path);
  if (info.kind === "file") {
    return unwrap(await openArchiveFrom(bufferedSource(env, path, info.sizeBytes), path));
  }
  const folder = normalPath(path);
  const contents = new Map(
    [...await readFolder(env, folder)].map(([file, bytes]) => [
      folder === "" ? file : file.slice(folder.length + 1),
      bytes,
    ]),
  );
  return unwrap(await openFolder(contents, path));
}

/** Extracts all files of an opened archive into memory. */
export async function unpackPackage(
  archive: OpenedArchive,
  path: string,
): Promise<ReadonlyMap<string, Uint8Array>> {
  const { unpackArchive } = await import("../../tosca/mod.ts");
  const { value, problems } = await unpackArchive(archive, path);
  if (problems.length > 0) throw new ProblemsError(problems);
  return value;
}

/** Gives random access to a local archive, with a read-ahead buffer because most reads are close together. */
function bufferedSource(env: CliEnvironment, path: string, length: number): ArchiveSource {
  let window: { offset: number; bytes: Uint8Array } = { offset: 0, bytes: new Uint8Array() };
  return {
    length,
    async read(offset, count) {
      if (count > windowBytes) return await env.files.readPart(path, offset, count);
      const { bytes } = window;
      const isInside = offset >= window.offset && offset + count <= window.offset + bytes.length;
      if (!isInside) {
        window = { offset, bytes: await env.files.readPart(path, offset, windowBytes) };
      }
      const at = offset - window.offset;
      return window.bytes.subarray(at, at + count);
    },
  };
}

function unwrap<T>({ value, problems }: Outcome<T | undefined>): T {
  if (value === undefined) throw new ProblemsError(problems);
  return value;
}

/** Recursively reads all files of a folder except hidden ones, keyed by local path. */
export async function readFolder(
  env: CliEnvironment,
  path: string,
): Promise<Map<string, Uint8Array>> {
  const found = new Map<string, Uint8Array>();
  const waiting = [path];
  while (waiting.length > 0) {
    const folder = waiting.pop()!;
    for (const name of await env.files.list(folder)) {
      if (name.startsWith(".")) continue;
      const child = normalPath(joinPath(folder, name));
      const kind = (await env.files.stat(child))?.kind;
      if (kind === "directory") waiting.push(child);
      if (kind === "file") found.set(child, await readFile(env, child));
      checkFolder(path, [...found.values()].map((each) => each.length));
    }
  }
  return found;
}

function checkFolder(path: string, sizes: readonly number[]): void {
  const bytes = sizes.reduce((sum, each) => sum + each, 0);
  if (bytes <= archiveBytesMax) return;
  fail("CLI_FILE", {
    what: `Cannot upload the folder "${path}": it holds more than ${formatBytes(archiveBytesMax)}`,
    fix: "Give the path of the main file, so that only the files it refers to are uploaded",
  });
}
