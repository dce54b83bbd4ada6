/**
 * Reads the folder that `template pack` writes. The folder has only regular files, so that it survives any removable medium:
 *
 *     khutulun-pack.json    the manifest, with digests and executable bits
 *     template/…            the files of the package
 *     chunks/XX/DIGEST      the chunks of folders and images
 *     secrets.json          only with --with-secrets
 */
import { fail, joinPath } from "../../base/mod.ts";
import type { CliEnvironment } from "../environment.ts";
import { type Chunk, digestOf } from "../folders/chunk_folder.ts";
import { digestOf as digestOfLarge, type PackedFile, packFiles, packName } from "./pack_upload.ts";
import { contentOf, prefixPositions, type SourceUpload } from "./source_upload.ts";
import { readFile } from "./user_files.ts";

export interface PackManifest {
  readonly format: 1;
  readonly entry: string;
  readonly files: Record<string, { readonly digest: string; readonly executable: boolean }>;
  /** `chunks` has the sizes by digest. */
  readonly folders: { name: string; digest: string; chunks: Record<string, number> }[];
  readonly hasSecrets: boolean;
}

export const secretsName = "secrets.json";

export function chunkPath(digest: string): string {
  const hex = digest.slice("sha256:".length);
  return `chunks/${hex.slice(0, 2)}/${hex}`;
}

export async function uploadPacked(env: CliEnvironment, folder: string): Promise<SourceUpload> {
  const refuse = (path: string, why: string): never =>
    fail("CLI_FILE", {
      what: `Cannot use the packed template: "${joinPath(folder, path)}" ${why}`,
      fix: "Copy the whole folder again. To change the template, edit its source and pack it again",
    });
  const read = (path: string): Promise<Uint8Array> =>
    readFile(env, joinPath(folder, path), { fix: "Copy the whole packed folder again" });
  const readJson = async (path: string) => {
    const text = new TextDecoder().decode(await read(path));
    try {
      return JSON.parse(text);
    } catch {
      refuse(path, "is not JSON");
    }
  };
  const manifest: PackManifest = await readJson(packName);
  if (manifest?.format !== 1) refuse(packName, "has a format that this version cannot read");

  const contents = new Map<string, PackedFile>();
  for (const [name, { digest, executable }] of Object.entries(manifest.files)) {
    const path = `template/${name}`;
    if (name.split("/").includes("..")) refuse(path, "is outside the folder");
    const content = await contentOf(env, joinPath(folder, path));
    const found = content instanceof Uint8Array ? digestOf(content) : await digestOfLarge(content);
    if (found !== digest) refuse(path, "was changed or damaged");
    contents.set(name, { content, executable });
  }
  const chunkOf = ([digest, sizeBytes]: [string, number]): [string, Chunk] => [digest, {
    sizeBytes,
    async read(): Promise<Uint8Array> {
      const bytes = await read(chunkPath(digest));
      return digestOf(bytes) === digest ? bytes : refuse(chunkPath(digest), "is damaged");
    },
  }];
  const { files, ahead } = await packFiles(contents);
  return {
    upload: { files, entry: manifest.entry },
    ahead,
    folders: manifest.folders
      .map((each) => ({ ...each, chunks: new Map(Object.entries(each.chunks).map(chunkOf)) })),
    ...(manifest.hasSecrets && { secrets: await readJson(secretsName) }),
    toLocalPaths: prefixPositions(files, joinPath(folder, "template/")),
  };
}
