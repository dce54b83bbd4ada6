import { fail, message, Mutex, type Problem, suggest } from "../../../../base/mod.ts";
import type { Clock, Files, Logger, Random } from "../../../../ports/mod.ts";
import {
  type Authority,
  canonicalName,
  type CertificateFacts,
  certifySealKey,
  createAuthority,
  createRing,
  createSealKey,
  formatRing,
  issueTimeMs,
  type KeyRing,
  lostRing,
  newerRing,
  openAuthority,
  parseRing,
  readCertificate,
  type Renewal,
  renewalOf,
  type SealKey,
} from "../../../../trust/mod.ts";
import {
  type Authorities,
  backupDirectoryOf,
  directoryOf,
  type HostCertificate,
  issueHostCertificate,
  parseHostCertificate,
  parseSealKey,
  pemOf,
  readAuthorities,
  removeDirectory,
  replaceFile,
  restoreAdvice,
  splitPem,
  type TrustOwner,
  unlessMissing,
  withFacts,
  writeAuthorities,
} from "./credential_files.ts";

export interface TrustPorts {
  readonly clock: Clock;
  readonly random: Random;
  /** The local file system. */
  readonly files: Files;
}

/** A host's TLS certificate, private key and trusted CAs, all as PEM. */
export interface HostCredentials {
  readonly certificate: string;
  readonly privateKey: string;
  readonly authority: string;
  /** CAs that are also accepted during a rotation. */
  readonly others: readonly string[];
}

/** The CA and the gossip keys, which a joining host receives. */
export interface SharedTrust {
  readonly authorityCertificate: string;
  readonly authorityKey: string;
  readonly ring: KeyRing;
}

interface Parts extends HostCertificate {
  readonly authorities: Authorities;
  readonly sealKey: SealKey;
  readonly ring: KeyRing;
}

/**
 * A host's credentials. They are in local files that only the agent's user can read, never in shared storage.
 *
 *     ca.crt, ca.key   the cluster's CA, which every host holds
 *     authorities.json the old and the new CA, during a rotation
 *     host.pem         the host's certificate and key, in one file so that they always match
 *     seal.json        the key that decrypts secrets
 *     gossip.keys      the gossip key ring
 *
 * Lost or damaged files are regenerated, except for the CA.
 */
export class HostTrust {
  readonly #ports: TrustPorts;
  readonly #owner: TrustOwner;
  readonly #listeners = new Set<() => void>();
  #parts: Parts;
  /** Set if other hosts last rejected this host's certificate, because the host was removed from the cluster. */
  refusal: Problem | undefined;
  /** The files that were missing or damaged when the credentials were loaded. */
  readonly #lost: readonly string[];
  /** Serializes changes, so that each change is decided on the result of the previous change. */
  readonly #mutex = new Mutex();

  private constructor(
    ports: TrustPorts,
    owner: TrustOwner,
    parts: Parts,
    lost: readonly string[] = [],
  ) {
    this.#ports = ports;
    this.#owner = owner;
    this.#parts = parts;
    this.#lost = lost;
  }

  /** Creates the credentials of a cluster's first host. Reuses the credentials of an interrupted attempt. */
  static async seed(ports: TrustPorts, owner: TrustOwner): Promise<HostTrust> {
    const existing = await HostTrust.open(ports, owner);
    if (existing?.authority.facts.name === owner.cluster) return existing;
    const authority = await createAuthority({
      cluster: owner.cluster,
      nowMs: ports.clock.nowMs(),
    });
    return await HostTrust.accept(ports, owner, {
      authorityCertificate: authority.certificate,
      authorityKey: authority.privateKey,
      ring: createRing(ports.random),
    });
  }

  /**
   * Stores the CA and the gossip keys of a cluster, and issues this host's certificate. With `keptSealKey`, the host can
   * still decrypt its secrets.
   */
  static async accept(
    ports: TrustPorts,
    owner: TrustOwner,
    shared: SharedTrust,
    keptSealKey?: SealKey,
  ): Promise<HostTrust> {
    const nowMs = ports.clock.nowMs();
    const authority = await openAuthority(shared.authorityCertificate, shared.authorityKey);
    const hostCertificate = await issueHostCertificate(authority, owner, shared.ring, nowMs);
    const sealKey = keptSealKey
      ? await certifySealKey(authority, keptSealKey, nowMs)
      : await createSealKey(authority, owner.host, nowMs);
    await ports.files.makeDirectory(owner.own, { parents: true, mode: 0o700 });
    // Write to a temporary directory and rename it, so that the credentials appear atomically.
    const temporary = `${directoryOf(owner)}.new`;
    await removeDirectory(ports.files, temporary);
    await ports.files.makeDirectory(temporary, { mode: 0o700 });
    const write = (name: string, text: string) =>
      ports.files.writeNew(`${temporary}/${name}`, text, { mode: 0o600 });
    await write("ca.crt", shared.authorityCertificate);
    await write("ca.key", shared.authorityKey);
    await write("host.pem", pemOf(hostCertificate));
    await write("seal.json", JSON.stringify(sealKey));
    await write("gossip.keys", formatRing(shared.ring));
    await ports.files.syncDirectory(temporary);
    // Keep the replaced credentials, because they may be the last copy of some cluster's CA.
    if (await ports.files.stat(directoryOf(owner))) {
      await removeDirectory(ports.files, backupDirectoryOf(owner));
      await ports.files.rename(directoryOf(owner), backupDirectoryOf(owner));
    }
    await ports.files.rename(temporary, directoryOf(owner));
    await ports.files.syncDirectory(owner.own);
    const parts: Parts = {
      authorities: [authority],
      ...withFacts(hostCertificate),
      sealKey,
      ring: shared.ring,
    };
    return new HostTrust(ports, owner, parts);
  }

  /**
   * Loads the credentials, or returns `undefined` if the host has none. Throws if the CA is damaged. Other damaged
   * files are regenerated in memory, and written by `repair`.
   */
  static async open(ports: TrustPorts, owner: TrustOwner): Promise<HostTrust | undefined> {
    const directory = directoryOf(owner);
    if (!await unlessMissing(ports.files.stat(directory), owner)) return undefined;
    if (!await unlessMissing(ports.files.stat(`${directory}/ca.crt`), owner)) return undefined;
    const read = (name: string) =>
      unlessMissing(ports.files.readText(`${directory}/${name}`), owner);
    const authorities = await readAuthorities(ports.files, owner);
    const [authority] = authorities;
    const nowMs = ports.clock.nowMs();
    const lost: string[] = [];
    const readIfIntact = async <T>(name: string, parse: (text: string) => T | Promise<T>) => {
      const text = await read(name);
      try {
        if (text !== undefined) return await parse(text);
      } catch {
        // A damaged file is treated like a missing file.
      }
      lost.push(name);
    };
    const ring = await readIfIntact("gossip.keys", parseRing) ?? lostRing(ports.random);
    const hostCertificate =
      await readIfIntact("host.pem", (text) => parseHostCertificate(text, owner)) ??
        withFacts(await issueHostCertificate(authority, owner, ring, nowMs));
    const sealKey = await readIfIntact("seal.json", (text) => parseSealKey(text, owner)) ??
      await createSealKey(authority, owner.host, nowMs);
    return new HostTrust(ports, owner, { authorities, ...hostCertificate, sealKey, ring }, lost);
  }

  /** Returns the cluster and host that the stored credentials belong to, or `undefined` if the CA is unreadable. */
  static async readIdentity(
    files: Files,
    owner: Pick<TrustOwner, "own">,
  ): Promise<{ readonly cluster: string; readonly host?: string } | undefined> {
    const facts = async (name: string) => {
      const text = await unlessMissing(files.readText(`${directoryOf(owner)}/${name}`), owner);
      try {
        return text === undefined ? undefined : readCertificate(splitPem(text).certificate);
      } catch {
        return undefined; // The file is damaged.
      }
    };
    const [authority, hostCertificate] = [await facts("ca.crt"), await facts("host.pem")];
    return authority &&
      { cluster: authority.name, ...(hostCertificate && { host: hostCertificate.name }) };
  }

  /** Deletes the credentials, so that the host belongs to no cluster. */
  static async remove(files: Files, owner: Pick<TrustOwner, "own">): Promise<void> {
    await removeDirectory(files, directoryOf(owner));
    await removeDirectory(files, backupDirectoryOf(owner));
  }

  /**
   * Writes the regenerated files, and returns the names of the lost files. Gossip keys are fetched from other hosts
   * instead, or created later if this is the only host.
   */
  async repair(): Promise<readonly string[]> {
    for (const name of this.#lost) {
      if (name === "host.pem") await this.#replace(name, pemOf(this.#parts));
      if (name === "seal.json") await this.#replace(name, JSON.stringify(this.sealKey));
    }
    return this.#lost;
  }

  get authority(): Authority {
    return this.#parts.authorities[0];
  }

  get authorities(): Authorities {
    return this.#parts.authorities;
  }

  /** Verifies a certificate against each accepted CA. */
  verify(certificate: string | Uint8Array, nowMs: number): Promise<CertificateFacts> {
    return Promise.any(this.authorities.map((each) => each.verify(certificate, nowMs)))
      .catch(({ errors }: AggregateError) => Promise.reject(errors[0]));
  }

  get credentials(): HostCredentials {
    const { certificate, privateKey, authorities } = this.#parts;
    const [authority, ...others] = authorities.map((each) => each.certificate);
    return { certificate, privateKey, authority, others };
  }

  get facts(): CertificateFacts {
    return this.#parts.facts;
  }

  get sealKey(): SealKey {
    return this.#parts.sealKey;
  }

  get ring(): KeyRing {
    return this.#parts.ring;
  }

  /** Returns how much of the host certificate's lifetime is left. */
  renewal(): Renewal {
    return renewalOf(this.#parts.facts, this.#ports.clock.nowMs());
  }

  /** Subscribes to changes of the certificate or the key ring. Returns the function that unsubscribes. */
  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /**
   * Renews the host's certificate after two thirds of its lifetime, if it was issued by a clock that was ahead, or if
   * it lacks the host's address. Returns whether the certificate was renewed.
   */
  renewIfDue(): Promise<boolean> {
    return this.#mutex.run(async () => {
      const { authority, ring } = this;
      const { names, notBeforeMs } = this.#parts.facts;
      const nowMs = this.#ports.clock.nowMs();
      const hasAddress = names.includes(canonicalName(this.#owner.address));
      const isAhead =
        notBeforeMs > issueTimeMs("host", this.#owner.host, ring.revoked ?? [], nowMs);
      if (this.renewal().state === "fresh" && hasAddress && !isAhead) return false;
      const hostCertificate = await issueHostCertificate(authority, this.#owner, ring, nowMs);
      await this.#replace("host.pem", pemOf(hostCertificate));
      this.#change(withFacts(hostCertificate));
      return true;
    });
  }

  /**
   * Replaces the CAs. If the first CA is new, it signs the host's certificate and encryption key. After a crash in
   * between, the host has certificates of the old CA, which is still accepted.
   */
  replaceAuthorities(authorities: Authorities): Promise<void> {
    return this.#mutex.run(async () => {
      const { clock, files } = this.#ports;
      const [authority] = authorities;
      await writeAuthorities(files, this.#owner, authorities);
      const isIssued = (certificate: string) =>
        authority.verify(certificate, clock.nowMs()).then(() => true, () => false);
      let parts: Partial<Parts> = { authorities };
      if (!await isIssued(this.sealKey.certificate)) {
        const sealKey = await certifySealKey(authority, this.sealKey, clock.nowMs());
        await this.#replace("seal.json", JSON.stringify(sealKey));
        parts = { ...parts, sealKey };
      }
      if (!await isIssued(this.#parts.certificate)) {
        const hostCertificate = await issueHostCertificate(
          authority,
          this.#owner,
          this.ring,
          clock.nowMs(),
        );
        await this.#replace("host.pem", pemOf(hostCertificate));
        parts = { ...parts, ...withFacts(hostCertificate) };
      }
      this.#change(parts);
    });
  }

  /** Adopts a key ring if it is newer than the local ring. Returns the resulting ring. */
  adoptRing(ring: KeyRing): Promise<KeyRing> {
    return this.#mutex.run(async () => {
      const newer = newerRing(this.ring, ring);
      if (formatRing(newer) !== formatRing(this.ring)) await this.#putRing(newer);
      return this.ring;
    });
  }

  /** Compare-and-swap: replaces the key ring with `next` if the ring is still `before`. */
  compareAndSetRing(before: KeyRing, next: KeyRing): Promise<void> {
    return this.#mutex.run(async () => {
      if (formatRing(this.ring) === formatRing(before)) await this.#putRing(next);
    });
  }

  share(): SharedTrust {
    const { certificate, privateKey } = this.authority;
    return { authorityCertificate: certificate, authorityKey: privateKey, ring: this.ring };
  }

  async #putRing(ring: KeyRing): Promise<void> {
    await this.#replace("gossip.keys", formatRing(ring));
    this.#change({ ring });
  }

  #change(parts: Partial<Parts>): void {
    this.#parts = { ...this.#parts, ...parts };
    for (const listener of this.#listeners) listener();
  }

  #replace(name: string, text: string): Promise<void> {
    return replaceFile(this.#ports.files, directoryOf(this.#owner), name, text);
  }
}

/** Loads and repairs the host's credentials. Throws `TRUST_MATERIAL_MISSING` if the host has none. */
export async function openTrust(
  ports: TrustPorts & { readonly logger?: Logger },
  owner: TrustOwner,
): Promise<HostTrust> {
  const trust = await HostTrust.open(ports, owner);
  for (const name of await trust?.repair() ?? []) {
    ports.logger?.log("warning", `"${directoryOf(owner)}/${name}" was lost or damaged`, {
      fix: fixes[name],
    });
  }
  return trust ?? fail("TRUST_MATERIAL_MISSING", {
    what: `Cannot start the agent of host "${owner.host}"`,
    why: `Its certificate and keys are not in "${directoryOf(owner)}"`,
    fix: restoreAdvice(owner),
  });
}

/** The advice to log for each lost file. */
const fixes: Readonly<Record<string, string>> = {
  "host.pem": "Nothing to do: the host has a new certificate",
  "seal.json": String(message(
    "Nothing to do if other hosts are alive: they encrypt the secrets for this host again. ",
    "Otherwise restore the file from a backup, or set the secrets again: ",
    suggest("secret set"),
  )),
  "gossip.keys":
    "Nothing to do: this host fetches the gossip keys as soon as another host is reachable",
};
