/**
 * Issues, lists and revokes contexts.
 *
 * Issuing and revoking both change one shared document by compare-and-swap, which orders them. Either a new context is
 * recorded first, and the revocation finds it; or the revocation is recorded first, and the revoked issuer is refused.
 */
import {
  fail,
  isContextRole,
  message,
  ProblemError,
  suggest,
  toProblem,
} from "../../../../base/mod.ts";
import {
  changeDocument,
  type ContextsSpec,
  type IssuedContextSpec,
} from "../../../../store/mod.ts";
import {
  backdatedMs,
  certificateValidityMs,
  issueTimeMs,
  mergeRevocations,
  openRequest,
  type Revocation,
  revokedProblem,
} from "../../../../trust/mod.ts";
import type { CallContext, CallingContext } from "../../../runtime/api/operation.ts";
import type { AgentContext } from "../../../runtime/context/agent_context.ts";
import { liveEndpoints } from "../../../runtime/members/other_hosts.ts";
import {
  type Acceptance,
  isCreatedWith,
  isRedeemable,
  issuersThrough,
  makeRoom,
  statusOf,
  viewOf,
} from "./context_records.ts";
import { type GossipKeyHandler, lifeMsMax } from "./gossip_key_handler.ts";
import type { HostTrust } from "./host_trust.ts";
import type { TokenHandler } from "./token_handler.ts";
import type {
  ContextAnswer,
  ContextRequest,
  Dependents,
  IssuedContext,
  RevocationAnswer,
  TokenAnswer,
  TokenOptions,
  TokenView,
} from "./views.ts";

export type Requester = Pick<CallContext, "by" | "context">;

export class ContextHandler {
  constructor(
    private readonly agent: AgentContext,
    private readonly trust: HostTrust,
    private readonly keys: GossipKeyHandler,
    private readonly tokens: TokenHandler,
  ) {}

  /** Returns the certificate only after its record is durable. */
  async create(
    { request, ttlMs = certificateValidityMs }: ContextRequest,
    { by, context: caller }: Requester,
  ): Promise<ContextAnswer & { readonly issued: IssuedContext }> {
    const { clock, cluster, store } = this.agent;
    const { authority } = this.trust;
    const { name, role, namespaces } = (await openRequest(request)).subject;
    if (!isContextRole(role)) {
      fail("TRUST_REQUEST_INVALID", {
        what: "Cannot create a context",
        why: "The request is for a host",
        fix: message("Use: ", suggest("context create")),
      });
    }
    const tokens = await this.tokens.list();
    let certificate = "";
    const written = await changeDocument(store.maintenance.contexts(), async (before = empty) => {
      const revoked = this.#revocations(before);
      refuseRevoked(caller, revoked);
      const issuers = issuersThrough(caller, before.issued);
      const kept = makeRoom(before.issued, tokens, this.#acceptance());
      certificate = await authority.issue(request, {
        nowMs: issueTimeMs(role, name, revoked, clock.nowMs()),
        lifeMs: Math.min(ttlMs, lifeMsMax),
      });
      const { notBeforeMs, notAfterMs } = await authority.verify(certificate, clock.nowMs());
      const signed = { notBeforeMs, notAfterMs, authority: authority.facts.fingerprint };
      return { ...before, issued: [...kept, { name, role, namespaces, ...signed, by, issuers }] };
    });
    return {
      certificate,
      authority: authority.certificate,
      cluster: { id: cluster.id, name: cluster.name },
      endpoints: await liveEndpoints(this.agent),
      issued: viewOf(written!.spec.issued.at(-1)!, this.#acceptance()),
    };
  }

  /** Creates a join token. If the caller was revoked meanwhile, a cascade may have missed the token, so it is withheld. */
  async createToken(options: TokenOptions, { by, context }: Requester): Promise<TokenAnswer> {
    const answer = await this.tokens.create(options, by);
    if (context === undefined) return answer;
    try {
      refuseRevoked(context, this.#revocations(await this.#read()));
    } catch (error) {
      await this.tokens.revoke(answer.view.id);
      throw error;
    }
    return answer;
  }

  async list(): Promise<IssuedContext[]> {
    const { issued } = await this.#read();
    const acceptance = this.#acceptance();
    return issued.map((record) => viewOf(record, acceptance));
  }

  /** Revokes all contexts named `name`. With `cascade`, also revokes the contexts and tokens that derive from them. */
  async revoke(name: string, cascade: boolean): Promise<RevocationAnswer> {
    const nowMs = await this.keys.cutoffMs("admin");
    let recorded: RecordedRevocation;
    try {
      recorded = await this.#recordRevocation(name, cascade, nowMs);
    } catch (error) {
      // A full disk or a damaged record must not keep a leaked context valid.
      const keys = await this.keys.revokeAll([{ role: "admin", name, beforeMs: nowMs }]);
      if (cascade) throw error;
      const { what, why } = toProblem(error, "record a revocation");
      this.agent.logger.log("warning", what, { why });
      return keys;
    }
    // If a host is unreachable, the distribution fails, and the tokens must be revoked nevertheless.
    const distribution = this.keys.revokeAll(recorded.revocations);
    await distribution.catch(() => {});
    const tokens = await this.#tokensOf(name, recorded.descendants);
    const redeemable = tokens.filter((token) => isRedeemable(token, this.agent.clock.nowMs()));
    if (cascade) { for (const { id } of redeemable) await this.tokens.revoke(id); }
    const dependents: Dependents = {
      isRevoked: cascade,
      contexts: recorded.contexts,
      namesakes: recorded.namesakes,
      tokens: redeemable.map(({ id }) => id),
      hosts: [...new Set(tokens.flatMap(({ uses }) => uses))],
    };
    return { ...await distribution, dependents };
  }

  async #recordRevocation(
    name: string,
    cascade: boolean,
    nowMs: number,
  ): Promise<RecordedRevocation> {
    let recorded: RecordedRevocation | undefined;
    await changeDocument(this.agent.store.maintenance.contexts(), (before = empty) => {
      const acceptance = this.#acceptance();
      const valid = before.issued.filter((each) =>
        each.name !== name && statusOf(each, acceptance) === "valid"
      );
      const isDescendant = ({ issuers }: IssuedContextSpec): boolean => issuers.includes(name);
      const contexts = namesOf(valid.filter(isDescendant));
      const revocations = [name, ...cascade ? contexts : []].map((each): Revocation => ({
        role: "admin",
        name: each,
        beforeMs: cutoffFor(each, before.issued, nowMs),
      }));
      recorded = {
        revocations,
        descendants: before.issued.filter(isDescendant),
        contexts,
        namesakes: namesOf(
          valid.filter((each) => !isDescendant(each) && contexts.includes(each.name)),
        ),
      };
      const revoked = mergeRevocations(revocationsIn(before), revocations)
        .filter(({ beforeMs }) => acceptance.nowMs - beforeMs <= lifeMsMax)
        .map(({ name, beforeMs }) => ({ name, beforeMs }));
      return { ...before, revoked };
    });
    return recorded!;
  }

  async #tokensOf(name: string, descendants: readonly IssuedContextSpec[]): Promise<TokenView[]> {
    return (await this.tokens.list()).filter((token) =>
      token.by === `admin:${name}` || descendants.some((each) => isCreatedWith(token, each))
    );
  }

  async #read(): Promise<ContextsSpec> {
    return (await this.agent.store.maintenance.contexts().newest())?.spec ?? empty;
  }

  /** Returns the revocations of the key ring, and the recorded revocations that have not reached this host yet. */
  #revocations(spec: ContextsSpec): readonly Revocation[] {
    return mergeRevocations(this.trust.ring.revoked ?? [], revocationsIn(spec));
  }

  #acceptance(): Acceptance {
    const { ring, authorities } = this.trust;
    return {
      nowMs: this.agent.clock.nowMs(),
      revoked: ring.revoked ?? [],
      authorities: authorities.map(({ facts }) => facts.fingerprint),
    };
  }
}

interface RecordedRevocation extends Pick<Dependents, "contexts" | "namesakes"> {
  readonly revocations: readonly Revocation[];
  /** The records that have the revoked name in their issuer chain, whatever their status. */
  readonly descendants: readonly IssuedContextSpec[];
}

const empty: ContextsSpec = { issued: [], revoked: [] };

function revocationsIn({ revoked }: ContextsSpec): Revocation[] {
  return revoked.map((each) => ({ role: "admin", ...each }));
}

function refuseRevoked(caller: CallingContext | undefined, revoked: readonly Revocation[]): void {
  const problem = caller && revokedProblem({ ...caller, role: "admin" }, revoked);
  if (problem) throw new ProblemError(problem);
}

/** Returns a revocation time that covers every recorded certificate of a name, even one that is dated in the future. */
function cutoffFor(name: string, records: readonly IssuedContextSpec[], nowMs: number): number {
  const own = records.filter((each) => each.name === name);
  return Math.max(nowMs, ...own.map(({ notBeforeMs }) => notBeforeMs + backdatedMs + 1));
}

function namesOf(records: readonly IssuedContextSpec[]): string[] {
  return [...new Set(records.map(({ name }) => name))];
}
