import { createHash } from "node:crypto";

/**
 * Returns a fingerprint for each unit that has a file in one of the directories. The fingerprint changes with the unit
 * file, its drop-ins (`UNIT.d/`, systemctl edit) and the targets that want it (`TARGET.wants/`, systemctl enable).
 */
export function fingerprintUnitFiles(
  directories: readonly string[],
  prefix: string,
): ReadonlyMap<string, string> {
  const fingerprints = new Map<string, string>();
  const add = (unit: string, mark: string) => {
    if (unit.startsWith(prefix)) fingerprints.set(unit, `${fingerprints.get(unit) ?? ""},${mark}`);
  };
  for (const directory of directories) {
    for (const name of namesIn(directory)) {
      const path = `${directory}/${name}`;
      if (name.endsWith(".wants")) { for (const unit of namesIn(path)) add(unit, path); }
      if (!name.startsWith(prefix)) continue;
      const unit = name.replace(/\.d$/, "");
      const added = unit === name ? [] : namesIn(path).map((each) => `${path}/${each}`);
      for (const each of [path, ...added]) add(unit, fingerprintFile(each));
    }
  }
  return fingerprints;
}

/** Sorts the names, so that the same files produce the same fingerprint. */
function namesIn(directory: string): string[] {
  try {
    return Array.from(Deno.readDirSync(directory), ({ name }) => name).sort();
  } catch {
    return []; // the directory does not exist
  }
}

/** Follows symbolic links, because an agent with a custom root directory links its unit files from there. */
function fingerprintFile(path: string): string {
  try {
    // Each reload writes the units of all quadlets again.
    if (/\/generator(\.early|\.late)?\//.test(path)) {
      return createHash("sha256").update(Deno.readFileSync(path)).digest("base64");
    }
    const { ino, size, mtime } = Deno.statSync(path);
    return `${ino}/${size}/${mtime?.getTime()}`;
  } catch {
    return "";
  }
}
