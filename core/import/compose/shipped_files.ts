/** Mounts files whose content travels with the service: as artifacts, as text in the template, or as secrets. */
import { fail, isEnvFile, relativePath } from "../../base/mod.ts";
import type { YamlNode } from "../../yaml/mod.ts";
import { type ImportFiles, literal, type TemplatePath } from "../draft/mod.ts";
import { noteSecretValue, secretBytesMax } from "./environment.ts";
import type { ServiceImport } from "./service_import.ts";

/** Limits for a mounted folder whose files are shipped. Larger folders count as data. */
export const shippedLimits = { entriesMax: 100, bytesMax: 4 * 1024 * 1024 } as const;

/** The size limit for a file that is written into the template because its name is taken. */
const inlineBytesMax = 256 * 1024;

/** Files that only keep an otherwise empty folder in version control. */
const placeholder = /^\.(git)?(keep|ignore)$/;

/** Whether a file may contain passwords, because it is an env file or the file of a secret. */
export function isSecretFile({ context }: ServiceImport, path: string): boolean {
  return isEnvFile(path) ||
    [...context.passwords.files].some((each) => context.files.absolute(each) === path);
}

export function mountSecretFile(
  service: ServiceImport,
  target: string,
  secret: string,
): TemplatePath {
  service.node.map("secret_files").set(literal(target), secret);
  return service.node.at("properties", "secret_files", literal(target));
}

export function mountInlineFile(
  service: ServiceImport,
  target: string,
  text: string,
): TemplatePath {
  service.node.map("inline_files").set(literal(target), literal(text));
  return service.node.at("properties", "inline_files", literal(target));
}

/** Mounts a local file read-only. A file with passwords becomes a secret, because artifacts are stored in clear text. */
export async function shipFile(
  service: ServiceImport,
  at: YamlNode,
  path: string,
  target: string,
): Promise<TemplatePath> {
  const { files, secrets, folder } = service.context;
  const shown = service.shown(path);
  if (isSecretFile(service, path)) {
    const bytes = await files.read(path) ?? new Uint8Array();
    if (bytes.length === 0) return mountInlineFile(service, target, "");
    const name = relativePath(folder, path);
    const secret = secrets.store(`file-${name}`, ["file", name], bytes);
    const place = mountSecretFile(service, target, secret);
    if (bytes.length <= secretBytesMax) {
      noteSecretValue(service, at, place, secret, { file: shown });
    } else service.addNote("lost", at, `${shown} exceeds the size limit of a secret`, { place });
    return place;
  }
  const place = service.node.at("properties", "files", literal(target));
  if (await files.isPrivate?.(path)) {
    const fix = "To let only root read it, use a template with an artifact of type PrivateFile";
    const what = "is private here, but every user in the container can read it";
    service.addNote("differs", at, what, { place, item: shown, fix, key: "private-file" });
  }
  const artifact = service.addArtifact(path);
  if (artifact !== undefined) {
    service.node.map("files").set(literal(target), artifact);
    return place;
  }
  const text = await readIfText(files, path, inlineBytesMax);
  if (text !== undefined) return mountInlineFile(service, target, text);
  const what = "has the same name as another file of this container, so it cannot be uploaded";
  service.addNote("lost", at, what, { item: shown, fix: "Rename the file", key: "file-name" });
  return service.node.at();
}

/** Returns a file's text, or `undefined` if the file is binary or larger than `bytesMax`. */
export async function readIfText(
  files: ImportFiles,
  path: string,
  bytesMax: number,
): Promise<string | undefined> {
  if ((await files.sizeBytes?.(path) ?? 0) > bytesMax) return undefined;
  const bytes = await files.read(path);
  if (!bytes || bytes.length > bytesMax || bytes.includes(0)) return undefined;
  const text = new TextDecoder("utf-8", { ignoreBOM: true }).decode(bytes);
  return text.includes("\uFFFD") ? undefined : text;
}

/**
 * Returns the files in a folder and its subfolders, relative to the folder and sorted. Returns `undefined` if the folder
 * exceeds `shippedLimits`, has special files, or belongs to another user, as is usual for the folder of a database.
 */
export async function listSmallFolder(
  files: ImportFiles,
  folder: string,
): Promise<readonly string[] | undefined> {
  const found: string[] = [];
  const waiting = [""];
  let [entries, bytes] = [0, 0];
  for (let inside = waiting.pop(); inside !== undefined; inside = waiting.pop()) {
    const names = await listIfPermitted(files, `${folder}/${inside}`.replace(/\/$/, ""));
    if (!names || (entries += names.length) > shippedLimits.entriesMax) return undefined;
    for (const name of names.filter((each) => !placeholder.test(each))) {
      const path = `${folder}/${inside}${name}`;
      const kind = await files.kind(path);
      if (kind === undefined) return undefined;
      if (kind === "directory") waiting.push(`${inside}${name}/`);
      else {
        bytes += await files.sizeBytes?.(path) ?? 0;
        found.push(inside + name);
      }
    }
  }
  return bytes > shippedLimits.bytesMax ? undefined : found.sort();
}

/** Any other error fails the import, because the folder would be mistaken for data and mounted empty. */
function listIfPermitted(files: ImportFiles, path: string): Promise<readonly string[] | undefined> {
  return files.list(path).catch((error: Error & { readonly code?: string }) => {
    if (error.code === "EACCES" || error.code === "EPERM") return undefined;
    return fail("IMPORT_FILE", {
      what: `Cannot list the mounted folder "${path}"`,
      why: error.message,
      fix: "Check the folder and its file system, then try again",
    });
  });
}
