import { fail, toProblem } from "../../../../base/mod.ts";
import { FileError, type Files } from "../../../../ports/mod.ts";

/** Whose trust it is. */
export interface TrustOwner {
  /** The host's own directory; the keys are in `trust/` below it. */
  readonly own: string;
  readonly cluster: string;
  readonly host: string;
  /** Under which other hosts reach this one. */
  readonly address: string;
}

/** Returns where a host's keys are. */
export function directoryOf({ own }: Pick<TrustOwner, "own">): string {
  return `${own}/trust`;
}

/** Returns where what a join has replaced is kept. */
export function beforeOf({ own }: Pick<TrustOwner, "own">): string {
  return `${own}/trust.before`;
}

/** Returns what helps a host without its authority. It cannot leave: its agent cannot run. */
export function putBack(owner: Pick<TrustOwner, "own">): string {
  return `Restore "${directoryOf(owner)}" from a backup of any host of the cluster; or, while ` +
    "another host is alive, join again: khutulun cluster token create there, khutulun join TOKEN here";
}

/** Refuses keys whose authority cannot be read. */
export function refuseDamaged(owner: Pick<TrustOwner, "own" | "host">, error: unknown): never {
  const { what, why } = toProblem(error, "read the authority");
  fail("TRUST_CERTIFICATE_INVALID", {
    what: `Cannot read the authority in "${directoryOf(owner)}": "ca.crt" or "ca.key" is damaged`,
    where: { host: owner.host },
    why: why === undefined ? what : `${what}: ${why}`,
    fix: putBack(owner),
  });
}

/** What is not there is nothing; what may not be read is not taken for that. */
export async function readFile(
  files: Files,
  path: string,
  owner: Pick<TrustOwner, "own">,
): Promise<string | undefined> {
  return await orRefuse(files.readText(path), owner);
}

/** Returns what is there; nothing where there is nothing. */
export async function statOf(files: Files, path: string, owner: Pick<TrustOwner, "own" | "host">) {
  return await orRefuse(files.stat(path), owner);
}

async function orRefuse<T>(
  reading: Promise<T>,
  owner: Pick<TrustOwner, "own">,
): Promise<T | undefined> {
  return await reading.catch((error) => {
    if (!(error instanceof FileError)) throw error;
    if (error.code === "ENOENT") return undefined;
    return fail("TRUST_MATERIAL_MISSING", {
      what: `Cannot read the host's keys in "${directoryOf(owner)}"`,
      where: { subject: error.path },
      why: error.message,
      fix: "Run the agent only as the user that owns them: chown -R that user " +
        `${directoryOf(owner)}, chmod -R u+rwX,go= ${directoryOf(owner)}`,
    });
  });
}

/** Removes a directory of files; none is no error. */
export async function removeDirectory(files: Files, path: string): Promise<void> {
  if (!await files.stat(path)) return;
  for (const name of await files.list(path)) await removeFile(files, `${path}/${name}`);
  await files.removeDirectory(path);
}

/** Writes a file for the host's user alone, whole or not at all. */
export async function replaceFile(
  files: Files,
  directory: string,
  name: string,
  text: string,
): Promise<void> {
  const aside = `${directory}/.${name}.new`;
  await removeFile(files, aside);
  await files.writeNew(aside, text, { mode: 0o600 });
  await files.rename(aside, `${directory}/${name}`);
  await files.syncDirectory(directory);
}

/** Removes a file; none is no error. */
export async function removeFile(files: Files, path: string): Promise<void> {
  await files.remove(path).catch((error) => {
    if (!(error instanceof FileError && error.code === "ENOENT")) throw error;
  });
}
