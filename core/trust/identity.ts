import {
  type ContextRole,
  isContextRole,
  message,
  type Problem,
  problem,
  ProblemError,
  suggest,
} from "../base/mod.ts";
import { checkTime } from "./authority.ts";
import { type Revocation, revokedProblem } from "./revocation.ts";

/** The roles whose certificates can authenticate a connection. */
type PeerRole = ContextRole | "host";

/** The authenticated identity of a TLS peer. */
export interface PeerIdentity {
  readonly role: PeerRole | "none";
  /** A host's id or the name of a context; empty for `none`. */
  readonly name: string;
  /** The namespaces to which a context is limited. If absent, the role applies to all namespaces. */
  readonly namespaces?: readonly string[];
  /** The reason why the peer's certificate was rejected. */
  readonly refused?: Problem;
}

/** A peer's certificate, as reported by the TLS library. */
export interface PeerCertificate {
  /** Whether the handshake proved possession of the private key and a valid chain to the cluster's CA. */
  readonly isAuthorized: boolean;
  /** The TLS library's error if `isAuthorized` is false. */
  readonly why?: string;
  readonly organisation: string;
  /** The subject's `OU` attributes. */
  readonly units?: readonly string[];
  readonly name: string;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
}

/**
 * Returns the identity of a certificate's holder. Connections are long-lived, so expiry and revocation are checked on
 * every request, not only in the handshake.
 */
export function identityOf(
  certificate: PeerCertificate | undefined,
  nowMs: number,
  revoked: readonly Revocation[] = [],
): PeerIdentity {
  const nobody = { role: "none", name: "" } as const;
  if (certificate === undefined) return nobody;
  const { isAuthorized, organisation, name, units = [] } = certificate;
  const refused = problemOf(certificate, nowMs) ??
    revokedProblem({ ...certificate, role: organisation }, revoked);
  if (refused) return { ...nobody, refused };
  if (!isAuthorized || !isPeerRole(organisation)) return nobody;
  return { role: organisation, name, ...(units.length > 0 && { namespaces: units }) };
}

function isPeerRole(organisation: string): organisation is PeerRole {
  return organisation === "host" || isContextRole(organisation);
}

function problemOf(certificate: PeerCertificate, nowMs: number): Problem | undefined {
  try {
    checkTime(certificate, nowMs);
  } catch (error) {
    if (error instanceof ProblemError) return error.problem;
    throw error;
  }
  if (certificate.isAuthorized && isPeerRole(certificate.organisation)) return;
  return problem("TRUST_CERTIFICATE_FOREIGN", {
    what: `Cannot trust the certificate of "${certificate.name}"`,
    why: certificate.isAuthorized
      ? `It is for another purpose ("${certificate.organisation}")`
      : `It is not signed by this cluster's certificate authority${
        certificate.why ? ` (${certificate.why})` : ""
      }`,
    fix: message(
      "Use a certificate of this cluster: ",
      suggest("context create", "host"),
      ", on one of its hosts",
    ),
  });
}
