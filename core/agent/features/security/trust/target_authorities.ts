import {
  fail,
  formatServiceRef,
  LruCache,
  message,
  ProblemError,
  sameJson,
  type ServiceRef,
  suggest,
} from "../../../../base/mod.ts";
import {
  changeDocument,
  isConflict,
  type StateDocument,
  type TrustedNodeSpec,
  type TrustedSpec,
} from "../../../../store/mod.ts";
import { type Authority, createAuthority, openAuthority } from "../../../../trust/mod.ts";
import type { AgentContext } from "../../../runtime/context/agent_context.ts";
import { type HostKeys, HostSeals, reachOf } from "./host_seals.ts";
import type { HostTrust } from "./host_trust.ts";

/** A service counts as deleted after it was missing this long, because NFS can hide a new service for a while. */
const deletedAfterMs = 2 * 60_000;
/** A node that accepts mutual TLS connections. */
export interface TargetNode extends ServiceRef {
  readonly node: string;
}

/** A node's CA, and the client certificates that the CA has issued, by serial number. */
export interface TargetAuthority {
  readonly authority: Authority;
  readonly issued: TrustedNodeSpec["issued"];
}

/** The size of the cache of decrypted CAs. */
const cacheEntriesMax = 256;

/** The attempts for an update that conflicts with other hosts, and the longest random pause between two attempts. */
const roundsMax = 10;
const pauseMsMax = 1_000;

/** The interval between scans of all CAs while the hosts' keys are unchanged. */
const rescanIntervalMs = 10 * 60_000;
/** After a change of keys, every call scans for this long, because some host may not know the new key yet. */
const settledMs = 2 * 60_000;

/**
 * Manages one CA for each target node of mutual TLS connections, so that a client certificate is valid for only that
 * node. The CA keys are encrypted for all hosts, because any host may have to run the node or a client.
 */
export class TargetAuthorities {
  readonly #context: AgentContext;
  readonly #seals: HostSeals;
  readonly #cache = new LruCache<Authority>({ entriesMax: cacheEntriesMax });
  /** The monotonic time since which each service with a CA has been missing. */
  #missing: ReadonlyMap<string, number> = new Map();
  /** The hosts' keys at the last scan, since when they are unchanged, and the time of the scan (both monotonic). */
  #lastScan:
    | { readonly keys: HostKeys; readonly sinceMs: number; readonly atMs: number }
    | undefined;

  constructor(context: AgentContext, trust: HostTrust) {
    this.#context = context;
    this.#seals = new HostSeals(context, trust);
  }

  /** Returns a node's CA. Creates the CA if it is missing or no host can decrypt its key. */
  async of(target: TargetNode): Promise<TargetAuthority> {
    const { store } = this.#context;
    const known = (await store.trusted(target).listed())?.spec.nodes[target.node];
    const spec = known && await this.#isDecryptable(known)
      ? known
      : await this.#create(target, known);
    return { authority: await this.#openKey(target, spec), issued: spec.issued };
  }

  /** Records client certificates before they are handed out, because an unrecorded certificate cannot be revoked. */
  async recordIssued(target: TargetNode, issued: TrustedNodeSpec["issued"]): Promise<void> {
    const nowMs = this.#context.clock.nowMs();
    await this.#change(target, (before) => {
      const found = before?.nodes[target.node];
      if (found === undefined) refuseDeleted(target);
      const valid = Object.entries(found.issued).filter(([, { until }]) =>
        Date.parse(until) > nowMs
      );
      return withNode(before, target, {
        ...found,
        issued: { ...Object.fromEntries(valid), ...issued },
      });
    });
  }

  /** Re-encrypts CA keys for hosts that have joined or have a new key, and removes the CAs of deleted services. */
  async resealForNewHosts(): Promise<void> {
    const { clock, store, logger } = this.#context;
    const refs = await store.trustedServices();
    if (refs.length === 0) return;
    const keys = await this.#seals.keys();
    const [lastScan, atMs] = [this.#lastScan, clock.monotonicMs()];
    const sinceMs = lastScan && sameJson(lastScan.keys, keys) ? lastScan.sinceMs : atMs;
    if (lastScan && atMs - sinceMs >= settledMs && atMs - lastScan.atMs < rescanIntervalMs) return;
    this.#lastScan = { keys, sinceMs, atMs };
    for (const ref of await this.#removeOrphans(refs)) {
      const nodes = (await store.trusted(ref).listed())?.spec.nodes ?? {};
      for (const [node, spec] of Object.entries(nodes)) {
        if (reachOf(spec, keys) !== "some") continue;
        try {
          await this.#reseal({ ...ref, node });
        } catch (error) {
          if (isConflict(error)) continue;
          if (!(error instanceof ProblemError)) throw error;
          const { what, why } = error.problem;
          logger.log("warning", `${what}: it cannot be re-encrypted for a new host`, { why });
        }
      }
    }
  }

  /**
   * Removes CAs that a crash or an older agent has left behind when their service was deleted, because a later service
   * with the same name would trust the old clients. Returns the remaining services.
   */
  async #removeOrphans(refs: readonly ServiceRef[]): Promise<readonly ServiceRef[]> {
    const { clock, store } = this.#context;
    const existing = new Set((await store.services()).map(formatServiceRef));
    const nowMs = clock.monotonicMs();
    const since = new Map<string, number>();
    const remaining: ServiceRef[] = [];
    for (const ref of refs) {
      const name = formatServiceRef(ref);
      if (existing.has(name)) {
        remaining.push(ref);
        continue;
      }
      const sinceMs = this.#missing.get(name) ?? nowMs;
      const isGone = nowMs - sinceMs >= deletedAfterMs &&
        await store.asked(ref).newest() === undefined;
      if (isGone) await store.removeTrusted(ref);
      else {
        since.set(name, sinceMs);
        remaining.push(ref);
      }
    }
    this.#missing = since;
    return remaining;
  }

  async #reseal(target: TargetNode): Promise<void> {
    const { store, host } = this.#context;
    const latest = await store.trusted(target).listed();
    const spec = latest?.spec.nodes[target.node];
    if (!latest || !spec || spec.to[host] === undefined) return;
    const { privateKey } = await this.#openKey(target, spec);
    const sealed = await this.#sealKey(target, privateKey);
    await store.trusted(target).write(
      withNode(latest.spec, target, { ...spec, ...sealed }),
      latest.generation,
    );
  }

  /** Whether any host can decrypt a CA's key. A cache hit avoids reading the keys of all hosts. */
  async #isDecryptable(spec: TrustedNodeSpec): Promise<boolean> {
    return this.#cache.get(spec.certificate) !== undefined ||
      reachOf(spec, await this.#seals.keys()) !== "none";
  }

  async #create(
    target: TargetNode,
    undecryptable: TrustedNodeSpec | undefined,
  ): Promise<TrustedNodeSpec> {
    const cluster = `${target.node} of ${target.service}`;
    const created = await createAuthority({ cluster, nowMs: this.#context.clock.nowMs() });
    const sealed = await this.#sealKey(target, created.privateKey);
    const written = await this.#change(target, (before) => {
      const found = before?.nodes[target.node];
      // Another host has created the CA first.
      if (found && found.certificate !== undecryptable?.certificate) return undefined;
      return withNode(before, target, { ...sealed, certificate: created.certificate, issued: {} });
    });
    return written!.spec.nodes[target.node];
  }

  /**
   * Updates a service's CA document. Retries conflicts, because all hosts write at once when a service first starts.
   */
  async #change(
    target: TargetNode,
    decide: (before: TrustedSpec | undefined) => TrustedSpec | undefined,
  ): Promise<StateDocument<TrustedSpec> | undefined> {
    const { clock, store } = this.#context;
    for (let round = 1;; round++) {
      try {
        return await changeDocument(store.trusted(target), decide);
      } catch (error) {
        if (!isConflict(error) || round >= roundsMax) throw error;
        await clock.sleep(this.#context.random.next() * pauseMsMax);
      }
    }
  }

  async #sealKey(target: TargetNode, privateKey: string) {
    return await this.#seals.seal(nameOf(target), new TextEncoder().encode(privateKey));
  }

  async #openKey(
    target: TargetNode,
    spec: Pick<TrustedNodeSpec, "certificate" | "sealed" | "to">,
  ): Promise<Authority> {
    const known = this.#cache.get(spec.certificate);
    if (known) return known;
    try {
      const key = new TextDecoder().decode(await this.#seals.open(nameOf(target), spec));
      const authority = await openAuthority(spec.certificate, key);
      this.#cache.set(spec.certificate, authority);
      return authority;
    } catch (error) {
      if (!(error instanceof ProblemError)) throw error;
      const isNew = spec.to[this.#context.host] === undefined;
      fail("TRUST_CONNECTION", {
        what: `Cannot issue certificates for connections to "${target.node}" of service ` +
          `"${formatServiceRef(target)}"`,
        why: isNew
          ? "This host joined after the node's certificate authority was created, and does not have its key yet"
          : "This host has a new encryption key, and cannot decrypt the node's certificate authority yet",
        fix: message(
          "Wait a minute: another host re-encrypts the key for this host. Check that other hosts are up: ",
          suggest("host list"),
        ),
      });
    }
  }
}

/** Returns the name that a CA key's ciphertext is bound to. */
function nameOf({ namespace, service, node }: TargetNode): string {
  return `trusted/${namespace}/${service}/${node}`;
}

function withNode(
  before: TrustedSpec | undefined,
  { node }: TargetNode,
  spec: TrustedNodeSpec,
): TrustedSpec {
  return { ...before, nodes: { ...before?.nodes, [node]: spec } };
}

function refuseDeleted(target: TargetNode): never {
  fail("TRUST_CONNECTION", {
    what: `Cannot issue a certificate for a connection to "${target.node}"`,
    why: `Service "${formatServiceRef(target)}" was deleted meanwhile`,
    fix: "Deploy that service again",
  });
}
