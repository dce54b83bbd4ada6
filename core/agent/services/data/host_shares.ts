/** The network file systems of this host, which it publishes for placement. */
import { isSharedFileSystem } from "../../../base/mod.ts";
import type { HostShare } from "../../../plan/mod.ts";
import { FileError, type Files, ifMissing } from "../../../ports/mod.ts";
import { type Mount, parseMounts } from "../../../store/mod.ts";

/** Includes the unmounted shares in `/etc/fstab`, because the agent mounts them if an instance needs them. */
export async function readShares(files: Files): Promise<HostShare[]> {
  const mounts = parseMounts(await files.readText("/proc/self/mountinfo").catch(ifMissing("")));
  const shares = [...fstabEntries(await readFstab(files)), ...mounts]
    .filter(({ at, type }) =>
      isSharedFileSystem(type) && !/^\/(run|var\/lib\/containers)\//.test(at)
    )
    // Each client of a GlusterFS volume can name a different server.
    .map(({ at, source, type }) => ({
      at,
      source: type.endsWith("glusterfs") ? source.replace(/^.*:\/?/, "") : source,
    }));
  return [...new Map(shares.map((each) => [each.at, each])).values()];
}

export function readFstab(files: Files): Promise<string> {
  return files.readText("/etc/fstab").catch((error) => {
    if (error instanceof FileError && ["ENOENT", "EACCES"].includes(error.code)) return "";
    throw error;
  });
}

/** Returns the mounts in an fstab(5) text, without the root file system and swap space. */
export function fstabEntries(text: string): Omit<Mount, "options">[] {
  return text.split("\n").flatMap((line) => {
    const [source, target = "", type = "auto"] = line.trim().split(/\s+/);
    const at = target.replace(/\/+$/, "")
      .replaceAll(/\\([0-7]{3})/g, (_all, octal) => String.fromCharCode(parseInt(octal, 8)));
    return source.startsWith("#") || !at.startsWith("/") || type === "swap"
      ? []
      : [{ at, source, type }];
  });
}
