/**
 * Converts the output of `podman save` or `docker save` to a folder in the OCI image layout.
 *
 * All versions of both tools list the configuration and the layers in `manifest.json`. Both are taken unchanged, so the image keeps
 * its id. The layout has no names or times, so the same image always gives the same folder.
 */
import { compareStrings, fail, type FolderEntry } from "../../base/mod.ts";
import { listTar } from "../../tosca/mod.ts";
import type { LargeContent } from "../environment.ts";
import { largeContent, readAll } from "../files/pack_upload.ts";
import { type ChunkedFolder, chunkFolder, digestOf } from "../folders/chunk_folder.ts";

export interface ImageLayout {
  readonly folder: ChunkedFolder;
  readonly architecture: string;
}

interface ImageConfig {
  readonly architecture: string;
  readonly config?: { readonly Healthcheck?: unknown };
  readonly rootfs: { readonly diff_ids: readonly string[] };
}

const ociTypes = {
  manifest: "application/vnd.oci.image.manifest.v1+json",
  config: "application/vnd.oci.image.config.v1+json",
  tar: "application/vnd.oci.image.layer.v1.tar",
  gzip: "application/vnd.oci.image.layer.v1.tar+gzip",
  zstd: "application/vnd.oci.image.layer.v1.tar+zstd",
};

/** Podman reads an image's health check only if the manifest has Docker's media type. */
const dockerTypes = {
  ...ociTypes,
  manifest: "application/vnd.docker.distribution.manifest.v2+json",
  config: "application/vnd.docker.container.image.v1+json",
  tar: "application/vnd.docker.image.rootfs.diff.tar",
  gzip: "application/vnd.docker.image.rootfs.diff.tar.gzip",
};

export async function layoutOf(name: string, archive: LargeContent): Promise<ImageLayout> {
  const refuse = (why: string): never =>
    fail("CLI_IMAGE", {
      what: `Cannot read the export of ${name}`,
      why,
      fix: "Pull or build the image again, and check that TMPDIR or /var/tmp has enough space",
    });
  const members = await listTar({ length: archive.sizeBytes, read: archive.readPart })
    .catch((error: Error) => refuse(error.message));
  const member = (path: string): LargeContent => {
    const { offset, sizeBytes } = members.get(path) ?? refuse(`It has no file "${path}"`);
    if (offset + sizeBytes > archive.sizeBytes) refuse(`It ends within "${path}"`);
    return {
      sizeBytes,
      readPart: (at, length) => archive.readPart(offset + at, Math.min(length, sizeBytes - at)),
    };
  };
  const parse = (bytes: Uint8Array) => JSON.parse(new TextDecoder().decode(bytes));
  const [listed]: { Config: string; Layers: string[] | null }[] = parse(
    await readAll(member("manifest.json")),
  ) ?? [];
  if (listed === undefined) refuse("It contains no image");
  const configBytes = await readAll(member(listed.Config));
  const config: ImageConfig = parse(configBytes);

  const files = new Map<string, LargeContent>();
  const addBlob = (mediaType: string, digest: string, content: LargeContent) => {
    files.set(`blobs/${digest.replace(":", "/")}`, content);
    return { mediaType, digest, size: content.sizeBytes };
  };
  const paths = listed.Layers ?? [];
  const kinds = await Promise.all(paths.map((path) => compressionOf(member(path))));
  const types = config.config?.Healthcheck && !kinds.includes("zstd") ? dockerTypes : ociTypes;
  const layers = paths.map((path, index) => {
    // Only Docker's containerd store exports compressed layers, and it names them by digest.
    const digest = kinds[index] === "tar"
      ? config.rootfs.diff_ids[index]
      : path.replace("blobs/sha256/", "sha256:");
    if (!/^sha256:[0-9a-f]{64}$/.test(digest)) refuse(`The digest of "${path}" is unknown`);
    return addBlob(types[kinds[index]], digest, member(path));
  });
  const manifest = encode({
    schemaVersion: 2,
    mediaType: types.manifest,
    config: addBlob(types.config, digestOf(configBytes), largeContent(configBytes)),
    layers,
  });
  const manifests = [addBlob(types.manifest, digestOf(manifest), largeContent(manifest))];
  files.set("index.json", largeContent(encode({ schemaVersion: 2, manifests })));
  files.set("oci-layout", largeContent(encode({ imageLayoutVersion: "1.0.0" })));

  const entries: FolderEntry[] = [
    ["directory", "blobs"],
    ["directory", "blobs/sha256"],
    ...[...files].sort(([a], [b]) => compareStrings(a, b))
      .map(([path, { sizeBytes }]) => ["file", path, sizeBytes] as const),
  ];
  const folder = await chunkFolder(
    name,
    entries,
    (path, ...at) => files.get(path)!.readPart(...at),
  );
  return { folder, architecture: config.architecture };
}

async function compressionOf({ readPart }: LargeContent): Promise<"tar" | "gzip" | "zstd"> {
  const magic = (await readPart(0, 4)).toHex();
  return magic.startsWith("1f8b") ? "gzip" : magic === "28b52ffd" ? "zstd" : "tar";
}

function encode(json: object): Uint8Array {
  return new TextEncoder().encode(JSON.stringify(json));
}
