import { fail, ProblemError } from "../../../../base/mod.ts";
import { changeDocument, isConflict, type KeySpec, sha256 } from "../../../../store/mod.ts";
import { type Authority, createAuthority, openAuthority } from "../../../../trust/mod.ts";
import type { AgentContext } from "../../../runtime/context/agent_context.ts";
import { type HostSeals, reachOf } from "../trust/host_seals.ts";

/** An obsolete key is deleted at most this late. */
const scanIntervalMs = 3_600_000;

/** A decrypted private key with its metadata. */
export type OpenKey = Omit<KeySpec, "sealed" | "to"> & { readonly key: string };

/** Private keys that all hosts need. Like secrets, they are stored in shared storage, encrypted for each host. */
export class SealedKeys {
  readonly #context: AgentContext;
  readonly #seals: () => HostSeals;
  /** The last scan that found nothing to do, with a digest of the key listing and the hosts' keys. */
  #cleanScan: { readonly digest: string; readonly atMs: number } | undefined;

  constructor(context: AgentContext, seals: () => HostSeals) {
    this.#context = context;
    this.#seals = seals;
  }

  /** Returns a key. Creates a new key if the key is missing, is stale, or cannot be decrypted by any host. */
  async ensure(
    name: string,
    create: (before: KeySpec | undefined) => Promise<OpenKey>,
    isStale: (spec: KeySpec) => boolean = () => false,
    listing?: ReadonlyMap<string, number>,
  ): Promise<OpenKey> {
    const written = await changeDocument(
      this.#context.store.maintenance.key(name, listing),
      async (before) => {
        const isUsable = before && !isStale(before) && !await this.#isLost(name, before);
        return isUsable ? undefined : await this.seal(name, await create(before));
      },
    );
    return await this.#require(name, written!.spec);
  }

  /** Returns a key, or `undefined` if the key is missing or no host can decrypt it. */
  async read(name: string): Promise<OpenKey | undefined> {
    const spec = (await this.#context.store.maintenance.key(name).newest())?.spec;
    return spec && !await this.#isLost(name, spec) ? await this.#require(name, spec) : undefined;
  }

  async #require(name: string, spec: KeySpec): Promise<OpenKey> {
    const { sealed: _, to: __, ...rest } = spec;
    const key = await this.#open(name, spec) ?? fail("TRUST_CONNECTION", {
      what: "This host cannot decrypt the certificate's key yet",
      why: "The host has just joined, or the hosts that have the key are down",
      fix: "Wait until another host has re-encrypted the key for this host",
    });
    return { ...rest, key };
  }

  async seal(name: string, { key, ...rest }: OpenKey): Promise<KeySpec> {
    return { ...rest, ...await this.#seals().seal(`key ${name}`, new TextEncoder().encode(key)) };
  }

  /** Returns the CA that signs Certificate nodes. It is separate from the CA that authenticates hosts. */
  async authority(): Promise<Authority> {
    const { clock, cluster } = this.#context;
    const { certificate, key } = await this.ensure("authority", async () => {
      const name = `${cluster.name} services ${cluster.id.slice(0, 8)}`.replaceAll(/[^\w .-]/g, "");
      const created = await createAuthority({ cluster: name, nowMs: clock.nowMs() });
      return { certificate: created.certificate, key: created.privateKey };
    });
    return await openAuthority(certificate!, key);
  }

  /** Deletes obsolete keys, and re-encrypts the other keys for hosts that have joined. */
  async maintain(isObsolete: (spec: KeySpec) => boolean): Promise<void> {
    const { maintenance } = this.#context.store;
    const generations = await maintenance.keyGenerations();
    const hosts = generations.size > 0 ? await this.#seals().keys() : {};
    const scan = {
      digest: sha256(JSON.stringify([[...generations], hosts])),
      atMs: this.#context.clock.monotonicMs(),
    };
    const last = this.#cleanScan;
    if (last?.digest === scan.digest && scan.atMs - last.atMs < scanIntervalMs) return;
    let isClean = true;
    for (const [name, generation] of generations) {
      const listed = await maintenance.key(name).at(generation);
      if (listed && !isObsolete(listed.spec) && reachOf(listed.spec, hosts) === "all") continue;
      isClean = false;
      // The listing is old by now if earlier keys had to be written.
      const found = await maintenance.key(name, generations).newest();
      if (found === undefined) continue;
      if (isObsolete(found.spec)) await maintenance.removeKey(name);
      else if (reachOf(found.spec, hosts) !== "all") {
        const key = await this.#open(name, found.spec);
        if (key === undefined) continue;
        await maintenance.key(name, generations).write(
          await this.seal(name, { ...found.spec, key }),
          found.generation,
        )
          .catch((error) => isConflict(error) || Promise.reject(error));
      }
    }
    if (isClean) this.#cleanScan = scan;
  }

  /** Whether a key is unrecoverable: this host cannot decrypt it, and it is encrypted for no other existing host. */
  async #isLost(name: string, spec: KeySpec): Promise<boolean> {
    const { host, store } = this.#context;
    if (await this.#open(name, spec) !== undefined) return false;
    return !(await store.hosts()).some((each) => each !== host && each in spec.to);
  }

  async #open(name: string, spec: KeySpec): Promise<string | undefined> {
    try {
      return new TextDecoder().decode(await this.#seals().open(`key ${name}`, spec));
    } catch (error) {
      if (error instanceof ProblemError && error.problem.code === "TRUST_SECRET_INVALID") return;
      throw error;
    }
  }
}
