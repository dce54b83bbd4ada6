import { mapConcurrently } from "../../../../base/mod.ts";
import type { KeySpec, ServedSpec, Store } from "../../../../store/mod.ts";
import { type Authority, readCertificate } from "../../../../trust/mod.ts";

const readsMax = 16;

/** A certificate that an ACME server has issued. */
interface IssuedCertificate {
  /** The name of the certificate's key in shared storage. */
  readonly name: string;
  readonly served: ServedSpec;
  readonly names: readonly string[];
  readonly endMs: number;
}

/**
 * A snapshot of the keys in shared storage, taken on first use. All keys share one directory, so listing the directory
 * for each of a front's certificates would take quadratic time.
 */
export class KeyListing {
  /** The decrypted CA, once a certificate has needed it. */
  authority?: Promise<Authority>;
  readonly #maintenance: Store["maintenance"];
  #generations: Promise<ReadonlyMap<string, number>> | undefined;
  #issued: Promise<readonly IssuedCertificate[]> | undefined;

  constructor({ maintenance }: Pick<Store, "maintenance">) {
    this.#maintenance = maintenance;
  }

  generations(): Promise<ReadonlyMap<string, number>> {
    return this.#generations ??= this.#maintenance.keyGenerations();
  }

  async spec(name: string): Promise<KeySpec | undefined> {
    const generation = (await this.generations()).get(name);
    if (generation === undefined) return undefined;
    return (await this.#maintenance.key(name).at(generation))?.spec;
  }

  issuedByAcme(): Promise<readonly IssuedCertificate[]> {
    return this.#issued ??= this.#readIssued();
  }

  async #readIssued(): Promise<IssuedCertificate[]> {
    const all = [...(await this.generations()).keys()].sort();
    const found = await mapConcurrently(all, readsMax, async (name) => {
      const { served, certificate } = await this.spec(name) ?? {};
      if (!served?.acme || served.isStandIn) return [];
      const { names, notAfterMs: endMs } = readCertificate(certificate!);
      return [{ name, served, names, endMs }];
    });
    return found.flat();
  }
}
