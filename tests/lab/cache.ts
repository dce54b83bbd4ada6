/**
 * The lab's cache of root file systems, disk images and programs. Each entry has its own lock, so concurrent labs build an
 * entry once, and wait only for the entries that they need.
 */
import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { dirname } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { must } from "./command.ts";

/** Builds an entry in `PATH.new`, and then renames the result to `PATH`. */
type Build = (path: string) => Promise<void>;

/** A root file system or a released executable is removed after being unused for this long. */
const unusedMsMax = 24 * 3_600_000;

const lockPollMs = 50;

/** Returns the cache folder for a recipe, and builds the folder if it is missing. A changed recipe gets a new folder. */
export function ensureFolder(
  cache: string,
  recipe: readonly unknown[],
  build: Build,
): Promise<string> {
  const digest = createHash("sha256").update(JSON.stringify(recipe)).digest("hex");
  return ensureEntry(`${cache}/root-${digest.slice(0, 12)}`, build);
}

/** Builds the file or folder at `path` if it is missing, and returns `path`. */
export async function ensureEntry(path: string, build: Build): Promise<string> {
  await Deno.mkdir(dirname(path), { recursive: true });
  using lock = await openLock(path);
  // A blocking call would occupy one of the runtime's few I/O threads, which the lock's holder may need.
  while (!await lock.tryLock(true)) await delay(lockPollMs);
  if (!existsSync(path)) {
    await removeTree(`${path}.new`);
    await build(path);
  }
  await Deno.utime(path, new Date(), new Date());
  return path;
}

/** Removes unused entries. Skips locked entries, because an unfinished folder has the old time of an unpacked package. */
export async function pruneCache(cache: string): Promise<void> {
  const mounts = await Deno.readTextFile("/proc/self/mountinfo");
  for (const { name } of [...Deno.readDirSync(cache)]) {
    const path = `${cache}/${name}`;
    if (!/^(root|released)-\w+(\.new)?$/.test(name) || mounts.includes(path)) continue;
    const entry = path.replace(/\.new$/, "");
    using lock = await openLock(entry);
    if (!await lock.tryLock(true) || !existsSync(path)) continue;
    const { mtime } = await Deno.stat(path);
    if (Date.now() - (mtime?.getTime() ?? 0) < unusedMsMax) continue;
    // Rename first, so that an interrupted removal does not leave a partial entry.
    await removeTree(`${entry}.new`);
    if (path === entry) await Deno.rename(entry, `${entry}.new`);
    await removeTree(`${entry}.new`);
  }
}

function openLock(entry: string): Promise<Deno.FsFile> {
  return Deno.open(`${entry}.lock`, { create: true, write: true });
}

async function removeTree(path: string): Promise<void> {
  await must(["rm", "-rf", "--one-file-system", path], { timeoutMs: 120_000 });
}
