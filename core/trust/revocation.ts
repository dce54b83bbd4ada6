import { fail, isContextRole, message, type Problem, problem, suggest } from "../base/mod.ts";
import { backdatedMs } from "./authority.ts";
import type { CertificateFacts } from "./certificate.ts";

/** Revokes all certificates that were issued to a host or context before a given time. */
export interface Revocation {
  /**
   * `admin` covers all contexts with this name, whatever their role, because older agents know no other role.
   */
  readonly role: "host" | "admin";
  /** A host's id, or the name of a context. */
  readonly name: string;
  /**
   * Certificates issued before this time are rejected. A host or context that is admitted again gets a newer
   * certificate.
   */
  readonly beforeMs: number;
}

/** The limit for revocations whose certificates may still be valid. */
const liveRevocationsMax = 4_000;
/** Beyond this size a list drops its oldest entries, which have expired. The margin is for hosts, and for concurrent revocations. */
const revocationsMax = 5_000;

/** A margin for X.509 timestamps, which are rounded down to whole seconds. */
const roundedMs = 2_000;

/** Merges two revocation lists, keeping the latest entry per subject. The order is the same on all hosts. */
export function mergeRevocations(
  a: readonly Revocation[],
  b: readonly Revocation[],
): readonly Revocation[] {
  const latest = new Map<string, Revocation>();
  for (const each of [...a, ...b]) {
    const key = `${each.role} ${each.name}`;
    const known = latest.get(key);
    if (known === undefined || known.beforeMs < each.beforeMs) latest.set(key, each);
  }
  return [...latest].sort(([x, one], [y, other]) =>
    one.beforeMs - other.beforeMs || (x < y ? -1 : 1)
  ).slice(-revocationsMax).map(([, each]) => each);
}

/** Throws if a list has no room for more contexts. Certificates that were issued before `expiredBeforeMs` are no longer valid. */
export function requireRoom(
  revoked: readonly Revocation[],
  added: readonly Revocation[],
  expiredBeforeMs: number,
): void {
  const live = mergeRevocations(revoked, added).filter(({ beforeMs }) =>
    beforeMs >= expiredBeforeMs
  );
  if (
    live.length <=
      (added.some(({ role }) => role === "admin") ? liveRevocationsMax : revocationsMax - 1)
  ) return;
  fail("TRUST_KEYS_UNFINISHED", {
    what: `Cannot revoke "${added[0].name}", which stays valid`,
    why:
      `The cluster keeps at most ${liveRevocationsMax} revocations of certificates that may not have expired`,
    fix:
      "Replace the certificate authority, which ends all contexts: see operate/rotate-keys.md in the manual. Give CI jobs a short --ttl instead of revoking them",
  });
}

/** Returns a problem if the certificate is revoked, or else `undefined`. */
export function revokedProblem(
  { role, name, notBeforeMs }: {
    readonly role: string;
    readonly name: string;
    readonly notBeforeMs: number;
  },
  revoked: readonly Revocation[],
): Problem | undefined {
  const found = findRevocation(role, name, revoked);
  if (found === undefined || notBeforeMs + backdatedMs >= found.beforeMs) return undefined;
  return problem("TRUST_CERTIFICATE_REVOKED", {
    what: `Cannot trust the certificate of "${name}": it was revoked`,
    why: role === "host"
      ? "The host was removed from the cluster"
      : `The context was revoked at ${new Date(found.beforeMs).toISOString()}`,
    fix: role === "host"
      ? message(
        "Let the host join again: ",
        suggest("leave", "host"),
        " there, then ",
        suggest("join", "host"),
        " there",
      )
      : message(
        "Create a new context on a host of the cluster: ",
        suggest("context create", "host"),
      ),
  });
}

/**
 * Returns the issue time for a new certificate: the current time, or later if a revocation would otherwise cover the
 * certificate.
 */
export function issueTimeMs(
  role: CertificateFacts["role"],
  name: string,
  revoked: readonly Revocation[],
  nowMs: number,
): number {
  const found = findRevocation(role, name, revoked);
  return found ? Math.max(nowMs, found.beforeMs + roundedMs) : nowMs;
}

function findRevocation(
  role: string | undefined,
  name: string,
  revoked: readonly Revocation[],
): Revocation | undefined {
  const known = isContextRole(role) ? "admin" : role;
  return revoked.find((each) => each.role === known && each.name === name);
}
