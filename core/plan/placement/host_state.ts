import { describeOtherService, type ServiceRef } from "../../base/mod.ts";
import { hashText } from "./hash.ts";
import type { Claim, ClaimWanted } from "../instances/instance.ts";
import { parseItemName } from "../instances/names.ts";
import { hasClaimOf, indexClaims } from "./claim_index.ts";
import type { HeldClaim, HostInventory } from "./inventory.ts";

/** Other services count in steps, so that a reviewed plan rarely changes because of another deploy. */
const servicesPerLevel = 4;

/** An instance that requests a claim. The instance keeps its existing claims if possible. */
export interface Claimant {
  readonly id: string;
  /** The claims that the instance already holds on this host. */
  readonly held: readonly Claim[];
  /** Whether the instance replaces an unmanaged program, and may therefore take that program's ports. */
  readonly replaces?: boolean;
}

/**
 * Tracks the free resources and the claims of one host during placement.
 *
 * - `held`: the current claims. Claims of other services are never available. A fixed claim of this service can pass to another
 *   instance, but a claim picked from a range cannot.
 * - `foreign`: listening sockets of unmanaged programs.
 * - `planned`: claims assigned by the current plan.
 */
export class HostState {
  readonly #ref: ServiceRef;
  readonly #held: ReadonlyMap<string, HeldClaim>;
  readonly #foreign = new Map<string, HostInventory["listeners"][number]>();
  readonly #planned = new Map<string, string>();
  readonly #crowding: number;
  #cpus: number;
  #memoryBytes: number;
  /** The number of instances on the host, across all services. */
  count: number;

  constructor(readonly host: HostInventory, readonly index: number, ref: ServiceRef) {
    this.#cpus = host.used?.cpus ?? 0;
    this.#memoryBytes = host.used?.memoryBytes ?? 0;
    this.count = host.instances ?? 0;
    const { byKey, services } = indexClaims(host.claims);
    this.#ref = ref;
    this.#held = byKey;
    const otherServices = services.size - Number(hasClaimOf(host.claims, ref));
    this.#crowding = Math.floor(otherServices / servicesPerLevel);
    for (const each of host.listeners) {
      const { key } = each;
      if (!byKey.has(key)) this.#foreign.set(key, each);
    }
  }

  /** The larger of the CPU and memory utilisation. Ties are broken by the instance count, so that replicas spread, and then by the other services. */
  get load(): number {
    const { cpus = 0, memoryBytes = 0 } = this.host.capacity ?? {};
    const part = (used: number, all: number) => all > 0 ? used / all : 0;
    return Math.max(part(this.#cpus, cpus), part(this.#memoryBytes, memoryBytes)) +
      this.count / 1_000 + this.#crowding / 1e7;
  }

  get cpusFree(): number {
    return (this.host.capacity?.cpus ?? Infinity) - this.#cpus;
  }

  get memoryBytesFree(): number {
    return (this.host.capacity?.memoryBytes ?? Infinity) - this.#memoryBytes;
  }

  use(cpus: number, memoryBytes: number, instances: number): void {
    this.#cpus += cpus;
    this.#memoryBytes += memoryBytes;
    this.count += instances;
  }

  /**
   * Returns the holder that blocks a fixed claim, or `undefined` if the claim is available. For a replacing instance,
   * the host checks later that the unmanaged holder is the program being replaced.
   */
  holderOf(key: string, { id, replaces = false }: Claimant): string | undefined {
    const planned = this.#planned.get(key);
    if (planned !== undefined && planned !== id) return `instance "${planned}" of this service`;
    const claim = this.#held.get(key);
    if (claim === undefined) {
      // A service can make its container's loopback port public.
      const listener = this.#listenerOf(key);
      if (replaces || listener && this.#isOwn(listener.ref)) return undefined;
      return this.managedHolderOf(key) ?? this.#foreign.get(key)?.holder;
    }
    if (this.#isOwn(claim)) return undefined;
    const holder = `instance "${claim.instance}" of service "${claim.service}"`;
    return describeOtherService(claim, this.#ref, holder);
  }

  /** Describes the instance that listens without a claim, for example on a container's loopback port. */
  managedHolderOf(key: string): string | undefined {
    const item = this.#listenerOf(key);
    if (item === undefined) return undefined;
    const holder = `instance "${item.id}" of service "${item.ref.service}"`;
    return describeOtherService(item.ref, this.#ref, holder);
  }

  /** Returns the systemd unit of the unmanaged program that holds a claim, if known. */
  unitOf(key: string): string | undefined {
    return this.#foreign.get(key)?.unit;
  }

  /**
   * Finds a free claim that satisfies a request, without reserving the claim. Returns `undefined` if no claim is free.
   */
  pick(
    { name, kind, want }: ClaimWanted,
    claimant: Claimant,
    avoid: ReadonlySet<string>,
  ): Claim | undefined {
    const { id, held } = claimant;
    if ("key" in want) {
      const isFree = this.holderOf(`${kind}/${want.key}`, claimant) === undefined;
      return isFree ? { kind, key: want.key, name } : undefined;
    }
    const [low, high] = want.range;
    const before = held.find((claim) => claim.name === name && claim.kind === kind);
    if (before && Number(before.key) >= low && Number(before.key) <= high) {
      if (this.holderOf(`${kind}/${before.key}`, claimant) === undefined) return before;
    }
    const size = high - low + 1;
    const start = hashText(`${this.host.cluster ?? ""}/${id}/${name}`) % size;
    for (let offset = 0; offset < size; offset++) {
      const key = String(low + (start + offset) % size);
      const at = `${kind}/${key}`;
      if (this.#foreign.has(at) || this.#planned.has(at) || avoid.has(at)) continue;
      const claim = this.#held.get(at);
      if (claim === undefined || this.#isOwn(claim) && claim.instance === id) {
        return { kind, key, name };
      }
    }
    return undefined;
  }

  take(claim: Claim, instance: string): void {
    this.#planned.set(`${claim.kind}/${claim.key}`, instance);
  }

  release(claim: Claim): void {
    this.#planned.delete(`${claim.kind}/${claim.key}`);
  }

  /** Returns the other instance of this service that currently holds a claim, if any. */
  ownHolder(claim: Claim, instance: string): string | undefined {
    const held = this.#held.get(`${claim.kind}/${claim.key}`);
    return held && this.#isOwn(held) && held.instance !== instance ? held.instance : undefined;
  }

  #listenerOf(key: string): ReturnType<typeof parseItemName> {
    return parseItemName(this.unitOf(key)?.replace(/\.service$/, "") ?? "");
  }

  #isOwn({ namespace, service }: ServiceRef): boolean {
    return namespace === this.#ref.namespace && service === this.#ref.service;
  }
}
