import { type JsonObject, LruCache, mapConcurrently } from "../../../../base/mod.ts";
import { fingerprintOf, openSealed, seal, type Sealed } from "../../../../trust/mod.ts";
import type { AgentContext } from "../../../runtime/context/agent_context.ts";
import type { HostTrust } from "./host_trust.ts";

const readsMax = 16;
const verifiedKeysMax = 4_096;

interface VerifiedKey extends Pick<HostTrust, "authorities"> {
  readonly certificate: string;
  readonly fingerprint: string;
}

/** An encrypted value in shared storage. `to` maps each host to the fingerprint of the key that decrypts the value. */
export interface SealedToHosts {
  readonly sealed: JsonObject;
  readonly to: Readonly<Record<string, string>>;
}

/** The fingerprint of each host's encryption key, by host. */
export type HostKeys = Readonly<Record<string, string>>;

/** Returns how many of the intended hosts can decrypt a value. */
export function reachOf(
  { to }: Pick<SealedToHosts, "to">,
  keys: HostKeys,
  only?: readonly string[],
): "all" | "some" | "none" {
  const wanted = Object.entries(keys).filter(([host]) => only?.includes(host) ?? true);
  const able = wanted.filter(([host, key]) => to[host] === key);
  if (able.length === wanted.length) return "all";
  return able.length > 0 ? "some" : "none";
}

/** Encrypts (seals) values for the cluster's hosts, and decrypts the values that were encrypted for this host. */
export class HostSeals {
  readonly #context: AgentContext;
  readonly #trust: HostTrust;
  readonly #verified = new LruCache<VerifiedKey>({ entriesMax: verifiedKeysMax });

  constructor(context: AgentContext, trust: HostTrust) {
    this.#context = context;
    this.#trust = trust;
  }

  /** Encrypts a value for all hosts, or for the hosts in `only`. The ciphertext is bound to `name`. */
  async seal(name: string, value: Uint8Array, only?: readonly string[]): Promise<SealedToHosts> {
    const certificates = await this.#certificates(only);
    const sealed = await seal(value, {
      name,
      authority: this.#trust,
      certificates: certificates.map(({ certificate }) => certificate),
      random: this.#context.random,
      nowMs: this.#context.clock.nowMs(),
    });
    const to = Object.fromEntries(certificates.map((each) => [each.host, each.fingerprint]));
    return { sealed: sealed as unknown as JsonObject, to };
  }

  async open(name: string, { sealed }: Pick<SealedToHosts, "sealed">): Promise<Uint8Array> {
    return await openSealed(sealed as unknown as Sealed, {
      name,
      host: this.#context.host,
      privateKey: this.#trust.sealKey.privateKey,
    });
  }

  /** Returns the key fingerprints of all hosts. This reads every key, so call it once for a batch of values. */
  async keys(): Promise<HostKeys> {
    const certificates = await this.#certificates(undefined);
    return Object.fromEntries(certificates.map((each) => [each.host, each.fingerprint]));
  }

  /** Returns the verified encryption certificates that the hosts have published. */
  async #certificates(only: readonly string[] | undefined) {
    const { store } = this.#context;
    const hosts = (await store.hosts()).filter((host) => only?.includes(host) ?? true);
    const found = await mapConcurrently(hosts, readsMax, async (host) => {
      const certificate = (await store.sealOf(host).read())?.certificate;
      if (certificate === undefined) return [];
      const fingerprint = await this.#verify(host, certificate);
      // Skip a forged key, and encrypt the value for the remaining hosts.
      return fingerprint === undefined ? [] : [{ host, certificate, fingerprint }];
    });
    return found.flat();
  }

  /** Returns the fingerprint of a genuine key. These keys do not expire, so a result holds until the authorities change. */
  async #verify(host: string, certificate: string): Promise<string | undefined> {
    const { clock, logger } = this.#context;
    const { authorities } = this.#trust;
    const known = this.#verified.get(host);
    if (known?.certificate === certificate && known.authorities === authorities) {
      return known.fingerprint;
    }
    const facts = await this.#trust.verify(certificate, clock.nowMs()).catch(() => undefined);
    if (facts?.role !== "seal" || facts.name !== host) {
      const message =
        "A host's encryption key is not signed by the cluster's certificate authority";
      return void logger.log("warning", message, { host });
    }
    const fingerprint = await fingerprintOf(certificate);
    this.#verified.set(host, { certificate, authorities, fingerprint });
    return fingerprint;
  }
}
