import { isContextRole, type Problem, problem } from "../base/mod.ts";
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

/** How many revocations are kept; the oldest are dropped. */
const revocationsMax = 1_000;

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
      ? "Let the host join again: khutulun leave there, then khutulun join there"
      : "Create a new context on a host of the cluster: khutulun context create",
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
