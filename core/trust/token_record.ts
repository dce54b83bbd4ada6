import { fail, message, suggest } from "../base/mod.ts";
import { checkExpiry, hashSecret } from "./join_token.ts";

/** A join token's record in shared storage. */
export interface TokenRecord {
  readonly id: string;
  /** See `hashSecret`. */
  readonly secretHash: string;
  readonly createdMs: number;
  readonly expiresMs: number;
  readonly isSingleUse: boolean;
  /** The token's creator. */
  readonly by: string;
  readonly isRevoked: boolean;
  /** When the token was revoked. Absent in records from older versions. */
  readonly revokedMs?: number;
  /** The last `usesMax` hosts that joined with this token. */
  readonly uses: readonly { readonly host: string; readonly atMs: number }[];
}

/** How long the record of an unusable token is retained. Afterwards, the token appears only in the audit log. */
const retentionMs = 30 * 24 * 60 * 60 * 1_000;

/** Whether a token has been expired, revoked or used up for longer than the retention period. */
export function isPastRetention(record: TokenRecord, nowMs: number): boolean {
  const { expiresMs, revokedMs = Infinity, isSingleUse, uses } = record;
  const usedMs = isSingleUse ? uses.at(0)?.atMs ?? Infinity : Infinity;
  return nowMs - Math.min(expiresMs, revokedMs, usedMs) > retentionMs;
}

/** The maximum number of uses that a record lists. */
const usesMax = 64;

/**
 * Validates a join, and returns the record with the use added. Throws if the token is unknown, has a wrong secret, or
 * is revoked, expired or used up. The same host may reuse a single-use token, because its first attempt may have been
 * interrupted.
 */
export async function checkTokenUse(
  record: TokenRecord | undefined,
  use: { readonly secret: string; readonly host: string; readonly nowMs: number },
): Promise<TokenRecord> {
  const isKnown = record && record.secretHash === await hashSecret(use.secret);
  if (!isKnown || record.isRevoked) {
    fail("TRUST_TOKEN_REFUSED", {
      what: "Cannot join: the cluster does not know the token",
      why: isKnown ? "It was revoked" : "It was not created in this cluster, or was removed",
      fix: message(
        "Create a new token on a host of the cluster: ",
        suggest("cluster token create", "host"),
      ),
    });
  }
  checkExpiry(record.expiresMs, use.nowMs);
  const [first] = record.uses;
  if (record.isSingleUse && first && first.host !== use.host) {
    fail("TRUST_TOKEN_USED", {
      what: "Cannot join: the token was already used",
      why: `Host "${first.host}" joined with it at ${new Date(first.atMs).toISOString()}`,
      fix: message(
        "Create a new token on a host of the cluster: ",
        suggest("cluster token create", "host"),
      ),
    });
  }
  const uses = [...record.uses, { host: use.host, atMs: use.nowMs }].slice(-usesMax);
  return { ...record, uses: record.isSingleUse && first ? record.uses : uses };
}
