import {
  fail,
  type Message,
  message,
  shellQuote,
  suggest,
  toProblem,
} from "../../../../base/mod.ts";
import { FileError, type Files } from "../../../../ports/mod.ts";
import {
  type Authority,
  type CertificateFacts,
  clusterServerName,
  createKeyPair,
  createRequest,
  exportKey,
  hostServerName,
  importKey,
  issueTimeMs,
  type KeyRing,
  openAuthority,
  readCertificate,
  type SealKey,
} from "../../../../trust/mod.ts";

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
export function backupDirectoryOf({ own }: Pick<TrustOwner, "own">): string {
  return `${own}/trust.before`;
}

/** Returns the fix for a host that has lost its CA. The host cannot leave the cluster, because its agent cannot run. */
export function restoreAdvice(owner: Pick<TrustOwner, "own">): Message {
  return message(
    `Restore "${directoryOf(owner)}" from a backup of any host of the cluster; or, while `,
    "another host is alive, join again: ",
    suggest("cluster token create", "host"),
    " there, ",
    suggest("join TOKEN"),
    " here",
  );
}

function refuseDamaged(owner: Pick<TrustOwner, "own" | "host">, error: unknown): never {
  const { what, why } = toProblem(error, "read the certificate authority");
  fail("TRUST_CERTIFICATE_INVALID", {
    what: `Cannot read the certificate authority in "${
      directoryOf(owner)
    }": "ca.crt" or "ca.key" is damaged`,
    where: { host: owner.host },
    why: why === undefined ? what : `${what}: ${why}`,
    fix: restoreAdvice(owner),
  });
}

/** Returns `undefined` if the file is missing. Any other error throws, so that an unreadable file is not mistaken for a lost file. */
export async function unlessMissing<T>(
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
        `${shellQuote(directoryOf(owner))}, chmod -R u+rwX,go= ${shellQuote(directoryOf(owner))}`,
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
  const temporary = `${directory}/.${name}.new`;
  await removeFile(files, temporary);
  await files.writeNew(temporary, text, { mode: 0o600 });
  await files.rename(temporary, `${directory}/${name}`);
  await files.syncDirectory(directory);
}

async function removeFile(files: Files, path: string): Promise<void> {
  await files.remove(path).catch((error) => {
    if (!(error instanceof FileError && error.code === "ENOENT")) throw error;
  });
}

/** The issuing CA, followed by the CAs that are also accepted during a rotation. */
export type Authorities = readonly [Authority, ...Authority[]];

/** Holds all CAs during a rotation, and overrides `ca.crt` and `ca.key`, which cannot be replaced atomically. */
const rotationFile = "authorities.json";

export async function readAuthorities(files: Files, owner: TrustOwner): Promise<Authorities> {
  const read = (name: string) =>
    unlessMissing(files.readText(`${directoryOf(owner)}/${name}`), owner);
  const all = await read(rotationFile);
  const own = { certificate: await read("ca.crt") ?? "", privateKey: await read("ca.key") ?? "" };
  try {
    const [first, ...others]: (typeof own)[] = all === undefined ? [own] : JSON.parse(all);
    const open = (each: typeof own) => openAuthority(each.certificate, each.privateKey);
    return [await open(first), ...await Promise.all(others.map(open))];
  } catch (error) {
    refuseDamaged(owner, error);
  }
}

export async function writeAuthorities(
  files: Files,
  owner: TrustOwner,
  all: Authorities,
): Promise<void> {
  const directory = directoryOf(owner);
  const pairs = all.map(({ certificate, privateKey }) => ({ certificate, privateKey }));
  await replaceFile(files, directory, rotationFile, JSON.stringify(pairs));
  await replaceFile(files, directory, "ca.key", all[0].privateKey);
  await replaceFile(files, directory, "ca.crt", all[0].certificate);
  if (all.length > 1) return;
  await removeFile(files, `${directory}/${rotationFile}`);
  await files.syncDirectory(directory);
}

/** The content of `host.pem`. */
export interface HostCertificate {
  readonly certificate: string;
  readonly privateKey: string;
  readonly facts: CertificateFacts;
}

export async function parseHostCertificate(
  text: string,
  { host }: TrustOwner,
): Promise<HostCertificate> {
  const parsed = withFacts(splitPem(text));
  await importKey(parsed.privateKey);
  if (parsed.facts.name !== host) throw new Error("The certificate belongs to another host");
  return parsed;
}

export function withFacts(
  own: { readonly certificate: string; readonly privateKey: string },
): HostCertificate {
  return { ...own, facts: readCertificate(own.certificate) };
}

export function parseSealKey(text: string, { host }: TrustOwner): SealKey {
  const { certificate, privateKey } = JSON.parse(text) as SealKey;
  if (readCertificate(certificate).name !== host) {
    throw new Error("The certificate belongs to another host");
  }
  JSON.parse(privateKey);
  return { certificate, privateKey };
}

export async function issueHostCertificate(
  authority: Authority,
  owner: TrustOwner,
  { revoked = [] }: KeyRing,
  nowMs: number,
) {
  const { cluster, host, address } = owner;
  const pair = await createKeyPair();
  const names = [clusterServerName(cluster), hostServerName(cluster, host), address];
  const request = await createRequest(pair, { role: "host", name: host });
  return {
    // Date the certificate after any revocation, so that a removed host can rejoin.
    certificate: await authority.issue(request, {
      nowMs: issueTimeMs("host", host, revoked, nowMs),
      names,
    }),
    privateKey: await exportKey(pair.privateKey),
  };
}

export function pemOf(own: { readonly certificate: string; readonly privateKey: string }): string {
  return `${own.certificate.trim()}\n${own.privateKey}`;
}

export function splitPem(
  text: string,
): { readonly certificate: string; readonly privateKey: string } {
  const found = text.indexOf("-----BEGIN PRIVATE KEY-----");
  const at = found < 0 ? text.length : found;
  return { certificate: text.slice(0, at), privateKey: text.slice(at) };
}
