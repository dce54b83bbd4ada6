/** Reads the files of a prepared upload again, to build or pack them on this machine. */
import { fail, fetchedPath } from "../../base/mod.ts";
import type { LargeContent, Scratch } from "../environment.ts";
import { digestOf } from "../folders/chunk_folder.ts";
import { chunkBytes, largeContent } from "./pack_upload.ts";
import type { SourceUpload } from "./upload.ts";

export interface UploadedFile extends LargeContent {
  readonly digest: string;
  readonly executable: boolean;
}

export function uploadedFile({ upload, ahead }: SourceUpload, path: string): UploadedFile {
  const file = upload.files[fetchedPath(path)] ?? fail("CLI_FILE", {
    what: `Cannot find the file "${path}" of the template`,
    fix: "Correct the path; it is relative to the file that defines the artifact",
  });
  if ("digest" in file) {
    return {
      ...file,
      ...ahead.find((it) => it.digest === file.digest)!.content,
    };
  }
  const bytes = Uint8Array.fromBase64(file.base64);
  return { ...largeContent(bytes), digest: digestOf(bytes), executable: file.executable };
}

export async function writeFile(
  scratch: Scratch,
  path: string,
  { sizeBytes, readPart }: LargeContent,
  mode: number,
): Promise<void> {
  let offset = 0;
  do scratch.append(
    path,
    await readPart(offset, Math.min(chunkBytes, sizeBytes - offset)),
    mode,
  ); while ((offset += chunkBytes) < sizeBytes);
}
