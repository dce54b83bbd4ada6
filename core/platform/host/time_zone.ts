/** Follows localtime(5). The runtime reads that file only once, and cannot be made to read it again. */
import { type Files, ifMissing } from "../../ports/mod.ts";

type ZoneFiles = Pick<Files, "readBytes" | "realPath" | "stat">;

/** Returns a function that returns the zone's name if the file at `path` has changed since the last call. */
export async function watchTimeZone(
  files: ZoneFiles,
  path: string,
  database = "/usr/share/zoneinfo",
): Promise<() => Promise<string | undefined>> {
  const readVersion = async (): Promise<string> => {
    const info = await files.stat(path);
    return `${info?.inode} ${info?.modifiedMs}`;
  };
  let known = await readVersion();
  return async () => {
    const version = await readVersion();
    if (version === known) return undefined;
    const zone = await readZone(files, path, database);
    known = version;
    return zone;
  };
}

/** Returns `undefined` if the file is no zone that the runtime knows. */
async function readZone(
  files: ZoneFiles,
  path: string,
  database: string,
): Promise<string | undefined> {
  const target = await files.realPath(path).catch(ifMissing(undefined));
  if (target === undefined) return "UTC";
  const [, name] = /\/zoneinfo\/(?:posix\/|right\/)?(.+)$/.exec(target) ?? [];
  if (name !== undefined && isKnown(name)) return name;
  // The file is a copy, so only its content identifies the zone.
  const content = (await files.readBytes(target)).toBase64();
  for (const zone of ["UTC", ...Intl.supportedValuesOf("timeZone")]) {
    const bytes = await files.readBytes(`${database}/${zone}`).catch(ifMissing(undefined));
    if (bytes?.toBase64() === content) return zone;
  }
  return undefined;
}

function isKnown(timeZone: string): boolean {
  try {
    new Intl.DateTimeFormat("en", { timeZone });
    return true;
  } catch {
    return false;
  }
}
