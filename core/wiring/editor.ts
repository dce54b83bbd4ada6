import { cachePath } from "./user_cache.ts";

/**
 * Writes a profile's files to the user's cache for an editor to open, and returns their folder, or `undefined` on
 * failure. The files are read-only, because edits would have no effect.
 */
export async function cacheProfile(
  name: string,
  files: ReadonlyMap<string, Uint8Array>,
): Promise<string | undefined> {
  const folder = cachePath(`profiles/${name.replaceAll("/", "_")}`);
  const isInside = (path: string) => !path.split("/").includes("..");
  try {
    for (const [path, bytes] of files) {
      if (isInside(path)) await writeReadOnly(`${folder}/${path}`, bytes);
    }
    return folder;
  } catch {
    return undefined;
  }
}

async function writeReadOnly(path: string, bytes: Uint8Array): Promise<void> {
  const known = await Deno.readFile(path).catch(() => undefined);
  if (known?.length === bytes.length && known.every((each, at) => each === bytes[at])) return;
  await Deno.mkdir(path.slice(0, path.lastIndexOf("/")), { recursive: true });
  const begun = `${path}.${crypto.randomUUID()}`;
  await Deno.writeFile(begun, bytes, { mode: 0o444 });
  await Deno.rename(begun, path);
}

/** Starts the worker thread that validates templates for the language server. */
export function startChecker(onMessage: (message: unknown) => void, onEnd: () => void): Worker {
  const script = new URL("../lsp/check_worker.ts", import.meta.url);
  const worker = new Worker(script, { type: "module" });
  worker.onmessage = ({ data }) => onMessage(data);
  worker.onerror = (event) => {
    event.preventDefault();
    worker.terminate();
    onEnd();
  };
  return worker;
}
