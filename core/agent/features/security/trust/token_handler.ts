import { fail, message, suggest } from "../../../../base/mod.ts";
import { changeDocument, type TokenSpec } from "../../../../store/mod.ts";
import {
  checkTokenUse,
  formatToken,
  hashSecret,
  isPastRetention,
  newSecret,
} from "../../../../trust/mod.ts";
import { type AgentContext, formatRfc3339 } from "../../../runtime/context/agent_context.ts";
import { liveEndpoints, otherHosts } from "../../../runtime/members/other_hosts.ts";
import type { HostTrust } from "./host_trust.ts";
import type { TokenAnswer, TokenOptions, TokenView } from "./views.ts";

/** The maximum number of API endpoints in a join token. */
const endpointsMax = 5;

/** The interval and the batch size for deleting old join tokens. */
const pruneIntervalMs = 60 * 60 * 1_000;
const pruneBatchSize = 100;

/** Creates, lists, revokes and redeems join tokens. */
export class TokenHandler {
  readonly #context: AgentContext;
  readonly #trust: HostTrust;
  #lastPruneMs = -Infinity;

  constructor(context: AgentContext, trust: HostTrust) {
    this.#context = context;
    this.#trust = trust;
  }

  async create({ ttlMs, isSingleUse }: TokenOptions, by: string): Promise<TokenAnswer> {
    const { store, clock, cluster, options } = this.#context;
    const { id, secret } = newSecret(this.#context.random);
    const nowMs = clock.nowMs();
    const record: TokenSpec = {
      id,
      secretHash: await hashSecret(secret),
      createdMs: nowMs,
      expiresMs: nowMs + ttlMs,
      isSingleUse,
      by,
      isRevoked: false,
      uses: [],
    };
    const endpoints = (await liveEndpoints(this.#context)).slice(0, endpointsMax);
    await store.token(id).write(record, 0);
    const token = formatToken({
      id,
      secret,
      cluster: cluster.id,
      authority: this.#trust.authority.facts.fingerprint,
      endpoints,
      expiresMs: record.expiresMs,
      state: options.state,
    });
    return { token, view: viewOf(record, nowMs) };
  }

  async list(): Promise<TokenView[]> {
    const { store, clock } = this.#context;
    const views: TokenView[] = [];
    for (const id of await store.tokens()) {
      const latest = await store.token(id).listed();
      if (latest) views.push(viewOf(latest.spec, clock.nowMs()));
    }
    return views.sort((a, b) => a.created < b.created ? -1 : 1);
  }

  async revoke(id: string): Promise<TokenView> {
    const { store, clock } = this.#context;
    const known = await store.tokens();
    const nowMs = clock.nowMs();
    const written = await changeDocument(store.token(id), (before) => {
      if (before !== undefined) {
        const { revokedMs = nowMs } = before;
        return Promise.resolve({ ...before, isRevoked: true, revokedMs });
      }
      const others = known.filter((each) => each !== id);
      return fail("TRUST_TOKEN_UNKNOWN", {
        what: `Cannot revoke the join token "${id}": it does not exist`,
        why: others.length > 0
          ? `The existing tokens are ${others.join(", ")}`
          : "The cluster has no join tokens",
        fix: message("List the tokens: ", suggest("cluster token list")),
      });
    });
    return viewOf(written!.spec, nowMs);
  }

  /** Throws unless the token is usable. Called first, so that an unauthenticated caller learns nothing else. */
  async check(id: string, secret: string, host: string): Promise<void> {
    const { store, clock } = this.#context;
    const latest = await store.token(id).newest();
    await checkTokenUse(latest?.spec, { secret, host, nowMs: clock.nowMs() });
  }

  /** Redeems a token. If hosts join concurrently with a single-use token, only one of them succeeds. */
  async use(id: string, secret: string, host: string): Promise<void> {
    const nowMs = this.#context.clock.nowMs();
    await changeDocument(
      this.#context.store.token(id),
      (before) => checkTokenUse(before, { secret, host, nowMs }),
    );
  }

  /** Deletes tokens that have been unusable for a month. The first live host does this; a second host is harmless. */
  async pruneIfDue(): Promise<void> {
    const { store, clock, host, logger } = this.#context;
    const nowMs = clock.monotonicMs();
    if (nowMs - this.#lastPruneMs < pruneIntervalMs) return;
    this.#lastPruneMs = nowMs;
    const others = await otherHosts(this.#context);
    if (others.some(({ id, liveness }) => liveness === "alive" && id < host)) return;
    const old: string[] = [];
    for (const id of await store.tokens()) {
      const latest = await store.token(id).newest();
      if (latest && isPastRetention(latest.spec, clock.nowMs())) old.push(id);
      if (old.length === pruneBatchSize) break;
    }
    for (const id of old) await store.removeToken(id);
    if (old.length > 0) {
      logger.log("info", "Old join tokens were deleted", { tokens: old.join() });
    }
  }
}

function viewOf(record: TokenSpec, nowMs: number): TokenView {
  const isUsed = record.isSingleUse && record.uses.length > 0;
  return {
    id: record.id,
    state: record.isRevoked
      ? "revoked"
      : isUsed
      ? "used"
      : nowMs > record.expiresMs
      ? "expired"
      : "usable",
    created: formatRfc3339(record.createdMs),
    expires: formatRfc3339(record.expiresMs),
    isSingleUse: record.isSingleUse,
    by: record.by,
    uses: [...new Set(record.uses.map(({ host }) => host))],
  };
}
