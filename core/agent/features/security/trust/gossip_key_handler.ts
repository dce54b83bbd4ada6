import {
  assert,
  fail,
  message,
  type Problem,
  problem,
  ProblemError,
  suggest,
} from "../../../../base/mod.ts";
import {
  addKey,
  certificateValidityMs,
  formatRing,
  keyIdOf,
  type KeyRing,
  newerRing,
  parseRing,
  removeOldKeys,
  requireRoom,
  type Revocation,
  revokeIn,
  rotationOf,
  useNewKey,
} from "../../../../trust/mod.ts";
import { type AgentContext, formatRfc3339 } from "../../../runtime/context/agent_context.ts";
import {
  clocksOfOthers,
  type OtherHost,
  otherHosts,
} from "../../../runtime/members/other_hosts.ts";
import type { HostTrust } from "./host_trust.ts";
import type { KeysView } from "./views.ts";

/** The longest life of a context's certificate. */
export const lifeMsMax = 4 * certificateValidityMs;

/** Bounds the key ring updates of one call. A rotation needs three, and concurrent rotations add more. */
const ringsMax = 24;

/** The number of random hosts that the periodic key ring sync contacts. */
const syncPeersMax = 3;

/** A host's key ring, or the problem that prevented reading it. */
interface HostRing {
  readonly host: OtherHost;
  readonly ring?: KeyRing;
  readonly problem?: Problem;
}

/** Selects the hosts to contact: `hosts` (by default all other hosts), except for `without`. */
interface HostSelection {
  readonly hosts?: readonly OtherHost[];
  readonly without?: string;
}

/** Lists, rotates and distributes the gossip keys and the certificate revocations, which form the key ring. */
export class GossipKeyHandler {
  readonly #context: AgentContext;
  readonly #trust: HostTrust;

  constructor(context: AgentContext, trust: HostTrust) {
    this.#context = context;
    this.#trust = trust;
  }

  async view(): Promise<KeysView> {
    const hosts = await this.#requestRings((peer) => peer.ring());
    const { ring } = this.#trust;
    const ids = await Promise.all(ring.keys.map(keyIdOf));
    return {
      rotation: rotationOf(ring),
      keys: ids.map((id, index) => ({ id, isPrimary: index === ring.primary })),
      revoked: (ring.revoked ?? []).map(({ role, name, beforeMs }) => ({
        role,
        name,
        before: formatRfc3339(beforeMs),
      })),
      hosts: [
        { host: this.#context.host, generation: ring.generation },
        ...hosts.map(({ host, ring, problem }) => ({
          host: host.id,
          generation: ring?.generation,
          why: problem && whyOf(problem),
        })),
      ],
    };
  }

  /**
   * Rotates the gossip key in three stages: add the new key, use it, remove the old key. Every live host must confirm
   * each stage, or the call throws and a later call resumes. Dead hosts fetch the keys when they return.
   */
  async rotate({ without }: Pick<HostSelection, "without"> = {}): Promise<KeysView> {
    await this.#syncFrom({ without });
    let hasStarted = rotationOf(this.#trust.ring) !== "none";
    for (let rings = 0; rings < ringsMax; rings++) {
      await this.#distribute(without);
      const { ring } = this.#trust;
      const stage = rotationOf(ring);
      if (stage === "none" && hasStarted) return await this.view();
      hasStarted = true;
      const next = stage === "none"
        ? addKey(ring, this.#context.random)
        : stage === "added"
        ? useNewKey(ring)
        : removeOldKeys(ring);
      await this.#trust.compareAndSetRing(ring, next);
    }
    return fail("TRUST_KEYS_UNFINISHED", {
      what: "Cannot complete the rotation of the gossip keys",
      why: "Other rotations are running at the same time",
      fix: message(
        "Wait for the other rotations to finish, then check: ",
        suggest("cluster key list"),
      ),
    });
  }

  /** Revokes all certificates that were issued to `name` so far. Unreachable hosts fetch the revocation later. */
  async revoke(role: Revocation["role"], name: string): Promise<KeysView> {
    const revocation = { role, name, beforeMs: await this.cutoffMs(role) };
    return await this.revokeAll([revocation], role === "host" ? name : undefined);
  }

  /** Adds revocations to the key ring in one change, and sends the ring to all hosts except `without`. */
  async revokeAll(revocations: readonly Revocation[], without?: string): Promise<KeysView> {
    await this.#syncFrom({ without });
    for (let rings = 0; rings < ringsMax; rings++) {
      const { ring } = this.#trust;
      const missing = revocations.filter(({ role, name, beforeMs }) =>
        !ring.revoked?.some((each) =>
          each.role === role && each.name === name && each.beforeMs >= beforeMs
        )
      );
      if (missing.length === 0) break;
      const oldestAuthorityMs = Math.min(
        ...this.#trust.authorities.map((each) => each.facts.notBeforeMs),
      );
      requireRoom(
        ring.revoked ?? [],
        missing,
        Math.max(oldestAuthorityMs, this.#context.clock.nowMs() - lifeMsMax),
      );
      await this.#trust.compareAndSetRing(ring, revokeIn(ring, ...missing));
    }
    await this.#distribute(without);
    return await this.view();
  }

  /**
   * Returns the cutoff time of a revocation. Any host may have issued an administrator's certificate, so the latest
   * clock counts. For a host the local clock counts, so that a wrong clock cannot delay its rejoin.
   */
  async cutoffMs(role: Revocation["role"]): Promise<number> {
    const others = role === "admin" ? await clocksOfOthers(this.#context) : [];
    return Math.max(this.#context.clock.nowMs(), ...others.map(({ atMs }) => atMs));
  }

  /** Adopts the newest key ring of a few random hosts, to catch up with changes that this host has missed. */
  async sync(): Promise<void> {
    const { host, random, store } = this.#context;
    const sample = (await store.hosts()).filter((id) => id !== host)
      .map((id) => ({ id, order: random.next() }))
      .sort((a, b) => a.order - b.order).slice(0, syncPeersMax).map(({ id }) => id);
    await this.#syncFrom({ hosts: await otherHosts(this.#context, sample) });
  }

  async #syncFrom(asked: HostSelection): Promise<void> {
    let newest = this.#trust.ring;
    const answers = await this.#requestRings((peer) => peer.ring(), asked);
    for (const { ring } of answers) if (ring) newest = newerRing(newest, ring);
    const refusal = answers.map(({ problem }) => problem)
      .find((problem) => problem?.code === "TRUST_CERTIFICATE_REVOKED");
    // A refusal outweighs a success, because another removed host may still accept this host.
    if (refusal || answers.some(({ ring }) => ring)) this.#trust.refusal = refusal;
    await this.#trust.adoptRing(newest);
  }

  /** Sends the key ring to every host. If a host returns a newer ring, adopts that ring and repeats. */
  async #distribute(without?: string): Promise<void> {
    for (let round = 0; round < ringsMax; round++) {
      const text = formatRing(this.#trust.ring);
      const answers = await this.#requestRings((peer) => peer.offerRing(text), { without });
      const missing = answers.filter(({ ring, host }) => !ring && isNeeded(host));
      if (missing.length > 0) refuseUnfinished(missing);
      let newest = this.#trust.ring;
      for (const { ring } of answers) if (ring) newest = newerRing(newest, ring);
      if (formatRing(newest) === text) return;
      await this.#trust.adoptRing(newest);
    }
    assert(false, "hosts agree on the newest ring after a few rounds");
  }

  async #requestRings(
    request: (peer: ReturnType<AgentContext["peers"]["of"]>) => Promise<string>,
    { hosts, without }: HostSelection = {},
  ): Promise<HostRing[]> {
    const asked = hosts ?? await otherHosts(this.#context);
    return await Promise.all(
      asked.filter(({ id }) => id !== without).map(async (host) => {
        if (!host.api) {
          const what = `Cannot contact host "${host.id}"`;
          const why = "It has not published its address";
          return { host, problem: problem("API_UNREACHABLE", { what, why }) };
        }
        try {
          const peer = this.#context.peers.of({ id: host.id, api: host.api });
          return { host, ring: parseRing(await request(peer)) };
        } catch (error) {
          if (!(error instanceof ProblemError)) throw error;
          return { host, problem: error.problem };
        }
      }),
    );
  }
}

/** Dead hosts are not waited for, because they fetch the keys when they return. */
function isNeeded({ liveness }: OtherHost): boolean {
  return liveness === "alive" || liveness === "suspect";
}

function refuseUnfinished(missing: readonly HostRing[]): never {
  const names = missing.map(({ host }) => host.id).join(", ");
  fail("TRUST_KEYS_UNFINISHED", {
    what: `Cannot send the gossip keys and the revocations to ${names}`,
    why: missing[0].problem && whyOf(missing[0].problem),
    fix: message(
      "Nothing is lost: fix that host, then continue with: ",
      suggest("cluster key rotate"),
    ),
  });
}

function whyOf({ what, why }: Problem): string {
  return why ?? what;
}
