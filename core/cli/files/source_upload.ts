import type { Upload } from "../../api/mod.ts";
import type { Problem } from "../../base/mod.ts";
import type { CliEnvironment } from "../environment.ts";
import type { ChunkedFolder } from "../folders/chunk_folder.ts";
import { type Content, largeBytesMin, type PreUpload } from "./pack_upload.ts";
import { readFile } from "./user_files.ts";

/** Files prepared for upload to the agent. */
export interface SourceUpload {
  readonly upload: Upload;
  /** Large files that must be sent before the request. */
  readonly ahead: readonly PreUpload[];
  /** The folders whose chunks must be sent before the request. */
  readonly folders?: readonly ChunkedFolder[];
  /** The possible local paths of each build file that the hosts will use. */
  readonly buildFiles?: readonly string[][];
  /** The secrets of a packed compose project: name to value in base64. */
  readonly secrets?: Record<string, string>;
  /** Maps a problem's positions from paths inside the package to the user's local paths. */
  readonly toLocalPaths: (problem: Problem) => Problem;
}

/** Reads a file into memory, or returns a chunked reader if the file is large. */
export async function contentOf(env: CliEnvironment, path: string): Promise<Content> {
  const sizeBytes = (await env.files.stat(path))?.sizeBytes ?? 0;
  if (sizeBytes < largeBytesMin || /\.ya?ml$/i.test(path)) return await readFile(env, path);
  const readPart = (offset: number, length: number) => env.files.readPart(path, offset, length);
  return { sizeBytes, readPart };
}

/** Returns a function that adds a prefix to a problem's positions in the uploaded files. */
export function prefixPositions(
  files: Upload["files"],
  prefix: string,
): SourceUpload["toLocalPaths"] {
  return function addPrefix(problem): Problem {
    const position = problem.where?.position;
    const isOurs = position !== undefined && Object.hasOwn(files, position.file);
    return {
      ...problem,
      ...(isOurs && {
        where: { ...problem.where, position: { ...position, file: prefix + position.file } },
      }),
      ...(problem.cause && { cause: addPrefix(problem.cause) }),
    };
  };
}
