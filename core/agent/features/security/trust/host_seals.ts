import type { JsonObject } from "../../../../base/mod.ts";
import type { Random } from "../../../../ports/mod.ts";
import { fingerprintOf, openSealed, seal, type Sealed } from "../../../../trust/mod.ts";
import type { AgentContext } from "../../../runtime/context/agent_context.ts";
import type { HostTrust } from "./host_trust.ts";

/** A value as it lies where everybody reads: ciphertext, and by host which of its keys opens it. */
export interface SealedToHosts {
  readonly sealed: JsonObject;
  readonly to: Readonly<Record<string, string>>;
}

/** The key that each host has for what is sealed to it, by its fingerprint. */
export type HostKeys = Readonly<Record<string, string>>;

/** Returns which of the hosts that are to open a value can do so: all, some, or none any more. */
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

/** Seals values to hosts of the cluster, and opens those that are sealed to this one. */
export class HostSeals {
  readonly #context: AgentContext;
  readonly #trust: HostTrust;
  readonly #random: Random;

  constructor(context: AgentContext, trust: HostTrust, random: Random) {
    this.#context = context;
    this.#trust = trust;
    this.#random = random;
  }

  /** Seals a value to all hosts, or to `only` some. `name` is what it is bound to. */
  async seal(name: string, value: Uint8Array, only?: readonly string[]): Promise<SealedToHosts> {
    const certificates = await this.#certificates(only);
    const sealed = await seal(value, {
      name,
      authority: this.#trust,
      certificates: certificates.map(({ certificate }) => certificate),
      random: this.#random,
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

  /** Returns the keys of all hosts. Each is verified: who looks at many values asks once. */
  async keys(): Promise<HostKeys> {
    const certificates = await this.#certificates(undefined);
    return Object.fromEntries(certificates.map((each) => [each.host, each.fingerprint]));
  }

  /** Hosts that may have a value and have published a key. */
  async #certificates(only: readonly string[] | undefined) {
    const { store } = this.#context;
    const found: { host: string; certificate: string; fingerprint: string }[] = [];
    for (const host of await store.hosts()) {
      if (only && !only.includes(host)) continue;
      const certificate = (await store.sealOf(host).read())?.certificate;
      if (certificate === undefined) continue;
      // A key that somebody else has put there is none: it is left out, and the value is sealed to the others.
      const facts = await this.#trust
        .verify(certificate, this.#context.clock.nowMs()).catch(() => undefined);
      if (facts?.role !== "seal" || facts.name !== host) {
        this.#context.logger.log(
          "warning",
          "A host's key for secrets is not signed by the cluster's authority",
          { host },
        );
        continue;
      }
      found.push({ host, certificate, fingerprint: await fingerprintOf(certificate) });
    }
    return found;
  }
}
