/** Files in the user's XDG cache directory. A command works without them, so errors are ignored. */
import { homeDirectory } from "./paths.ts";

export function cachePath(name: string): string {
  const base = Deno.env.get("XDG_CACHE_HOME");
  return `${base?.startsWith("/") ? base : `${homeDirectory()}/.cache`}/khutulun/${name}`;
}

export const userCache = {
  async read(name: string): Promise<string | undefined> {
    try {
      return await Deno.readTextFile(cachePath(name));
    } catch {
      return undefined;
    }
  },

  /** The write is not atomic, so the text needs a checksum. */
  async write(name: string, text: string): Promise<void> {
    try {
      // Under `sudo -E`, root would create directories that the user cannot write to.
      if ((await Deno.stat(homeDirectory())).uid !== Deno.uid()) return;
      const path = cachePath(name);
      await Deno.mkdir(path.slice(0, path.lastIndexOf("/")), { recursive: true, mode: 0o700 });
      await Deno.writeTextFile(path, text, { mode: 0o600 });
    } catch { /* the home directory may be missing or read-only */ }
  },
};
