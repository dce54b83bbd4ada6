/** Pure decisions about the record of issued contexts: status, issuer chains and pruning. */
import { fail, message, suggest } from "../../../../base/mod.ts";
import type { IssuedContextSpec } from "../../../../store/mod.ts";
import { type Revocation, revokedProblem } from "../../../../trust/mod.ts";
import type { CallingContext } from "../../../runtime/api/operation.ts";
import { formatRfc3339 } from "../../../runtime/context/agent_context.ts";
import type { IssuedContext, TokenView } from "./views.ts";

/** The maximum number of records. It is half the number of revocations that the key ring holds, so any cascade fits. */
export const issuedContextsMax = 500;
/** The maximum number of different names in a chain of issuers. */
export const issuersMax = 64;
/** How long the record of an expired context is retained, unless its place is needed. */
const retentionMs = 30 * 24 * 60 * 60 * 1_000;

/** The facts that determine whether a host accepts a certificate. */
export interface Acceptance {
  readonly nowMs: number;
  readonly revoked: readonly Revocation[];
  /** The fingerprints of the trusted CAs. */
  readonly authorities: readonly string[];
}

export function statusOf(
  record: IssuedContextSpec,
  { nowMs, revoked, authorities }: Acceptance,
): IssuedContext["status"] {
  if (!authorities.includes(record.authority) || revokedProblem(record, revoked)) return "revoked";
  return nowMs > record.notAfterMs ? "expired" : "valid";
}

export function viewOf(record: IssuedContextSpec, acceptance: Acceptance): IssuedContext {
  const { name, role, namespaces, by, issuers, notAfterMs } = record;
  return {
    name,
    role,
    ...(namespaces && { namespaces }),
    issuer: by,
    issuers,
    expires: formatRfc3339(notAfterMs),
    status: statusOf(record, acceptance),
  };
}

/**
 * Returns the issuer chain of a context that `caller` issues. The chain continues with the caller's own certificate, so
 * a name that was issued again does not inherit the issuers of its earlier certificates.
 */
export function issuersThrough(
  caller: CallingContext | undefined,
  records: readonly IssuedContextSpec[],
): string[] {
  if (caller === undefined) return [];
  const own = records.filter(({ name, notBeforeMs }) =>
    name === caller.name && notBeforeMs === caller.notBeforeMs
  );
  const chain = [...new Set([caller.name, ...own.flatMap(({ issuers }) => issuers)])];
  if (chain.length <= issuersMax) return chain;
  fail("TRUST_CONTEXT_LIMIT", {
    what: `Cannot create a context with the context "${caller.name}"`,
    why: `The chain of issuers would have more than ${issuersMax} contexts`,
    fix: message("Run ", suggest("context create", "host"), " on a host"),
  });
}

/** Whether a join token may have been created with a certificate. Tokens record only the name of their creator. */
export function isCreatedWith(token: TokenView, record: IssuedContextSpec): boolean {
  const createdMs = Date.parse(token.created);
  return token.by === `${record.role}:${record.name}` &&
    createdMs >= record.notBeforeMs && createdMs <= record.notAfterMs;
}

/** Whether a token still yields the CA key. The same host name can repeat a join with a used single-use token. */
export function isRedeemable({ state, expires }: TokenView, nowMs: number): boolean {
  return state !== "revoked" && nowMs <= Date.parse(expires);
}

/**
 * Returns the records to keep before one more is added. A record is needed while its certificate is valid, or while a
 * cascade must find a token through it. Throws if all places are needed.
 */
export function makeRoom(
  records: readonly IssuedContextSpec[],
  tokens: readonly TokenView[],
  acceptance: Acceptance,
): IssuedContextSpec[] {
  const { nowMs } = acceptance;
  const redeemable = tokens.filter((token) => isRedeemable(token, nowMs));
  const isNeeded = (record: IssuedContextSpec): boolean =>
    statusOf(record, acceptance) === "valid" ||
    redeemable.some((token) => isCreatedWith(token, record));
  const retained = records.filter((each) =>
    nowMs - each.notAfterMs <= retentionMs || isNeeded(each)
  );
  let excess = retained.length + 1 - issuedContextsMax;
  const kept = retained.filter((each) => isNeeded(each) || excess-- <= 0);
  if (kept.length < issuedContextsMax) return kept;
  fail("TRUST_CONTEXT_LIMIT", {
    what: "Cannot create another context",
    why: `The cluster has reached its limit of ${issuedContextsMax} valid contexts`,
    fix: message(
      "List them with ",
      suggest("context issued"),
      ", and revoke unused ones; give short-lived contexts a shorter --ttl",
    ),
  });
}
