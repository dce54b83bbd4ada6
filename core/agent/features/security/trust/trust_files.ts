import { fail, toProblem } from "../../../../base/mod.ts";
import { FileError, type Files } from "../../../../ports/mod.ts";

/** The host that a set of credentials belongs to. */
export interface TrustOwner {
  /** The host's local directory. The credentials are in its subdirectory `trust/`. */
  readonly own: string;
  readonly cluster: string;
  readonly host: string;
  /** The address at which other hosts reach this host. */
  readonly address: string;
}

export function directoryOf({ own }: Pick<TrustOwner, "own">): string {
  return `${own}/trust`;
}

/** Returns the backup directory for credentials that a join has replaced. */
export function beforeOf({ own }: Pick<TrustOwner, "own">): string {
  return `${own}/trust.before`;
}

/** Returns the fix for a host that has lost its CA. The host cannot leave the cluster, because its agent cannot run. */
export function putBack(owner: Pick<TrustOwner, "own">): string {
  return `Restore "${directoryOf(owner)}" from a backup of any host of the cluster; or, while ` +
    "another host is alive, join again: khutulun cluster token create there, khutulun join TOKEN here";
}

export function refuseDamaged(owner: Pick<TrustOwner, "own" | "host">, error: unknown): never {
  const { what, why } = toProblem(error, "read the authority");
  fail("TRUST_CERTIFICATE_INVALID", {
    what: `Cannot read the authority in "${directoryOf(owner)}": "ca.crt" or "ca.key" is damaged`,
    where: { host: owner.host },
    why: why === undefined ? what : `${what}: ${why}`,
    fix: putBack(owner),
  });
}

/**
 * Returns `undefined` if the file is missing. An unreadable file throws, so that it is not mistaken for a lost file.
 */
export async function readFile(
  files: Files,
  path: string,
  owner: Pick<TrustOwner, "own">,
): Promise<string | undefined> {
  return await orRefuse(files.readText(path), owner);
}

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

/** Removes a directory of files, if it exists. */
export async function removeDirectory(files: Files, path: string): Promise<void> {
  if (!await files.stat(path)) return;
  for (const name of await files.list(path)) await removeFile(files, `${path}/${name}`);
  await files.removeDirectory(path);
}

/** Atomically writes a file that only the agent's user can read. */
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

export async function removeFile(files: Files, path: string): Promise<void> {
  await files.remove(path).catch((error) => {
    if (!(error instanceof FileError && error.code === "ENOENT")) throw error;
  });
}
