import { X509Certificate } from "node:crypto";
import { type ContextRole, contextRoles, fail, message, suggest } from "../base/mod.ts";
import { encodeHex } from "./_base64.ts";

/** The role that a certificate grants: a context's role, a host's agent, or a key to which secrets are sealed. */
export type Role = ContextRole | "host" | "seal";

/** The parsed fields of a certificate. */
export interface CertificateFacts {
  readonly role: Role | undefined;
  /** A host's id, or the name of a context. */
  readonly name: string;
  /** The subject's `OU` attributes: the namespaces to which a context is limited. Absent if there are none. */
  readonly namespaces?: readonly string[];
  readonly issuer: string;
  /** In lower-case hexadecimal. */
  readonly serial: string;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
  /** The SHA-256 of the whole certificate, in lower-case hexadecimal. */
  readonly fingerprint: string;
  /** The subject alternative names: the server's DNS names and IP addresses. */
  readonly names: readonly string[];
}

const roles: readonly string[] = [...contextRoles, "host", "seal"] satisfies Role[];

/**
 * Parses a certificate (PEM or DER) without verifying it. Throws `TRUST_CERTIFICATE_INVALID` if it is malformed.
 *
 * Uses the runtime's parser, because the X.509 library takes 19 MB, which an agent that issues no certificates should
 * not need.
 */
export function readCertificate(certificate: string | Uint8Array): CertificateFacts {
  return factsOf(openCertificate(certificate));
}

/** Parses a certificate into the runtime's `X509Certificate`. */
export function openCertificate(certificate: string | Uint8Array): X509Certificate {
  try {
    return new X509Certificate(certificate);
  } catch (error) {
    fail("TRUST_CERTIFICATE_INVALID", {
      what: "Cannot read the certificate",
      why: (error as Error).message,
      fix: message(
        "Restore its file from a backup. For a new context: ",
        suggest("context create", "host"),
        "; for new keys of a host: ",
        suggest("join"),
      ),
    });
  }
}

/** Extracts the fields of a parsed certificate. */
export function factsOf(certificate: X509Certificate): CertificateFacts {
  // An ACME server can leave the subject empty, and the runtime then reports it as `undefined`.
  const { subject = "", issuer = "" } = certificate;
  const organisation = partOf(subject, "O");
  const namespaces = partsOf(subject, "OU");
  return {
    role: roles.includes(organisation) ? organisation as Role : undefined,
    name: partOf(subject, "CN"),
    ...(namespaces.length > 0 && { namespaces }),
    issuer: issuer.split("\n").join(", "),
    serial: certificate.serialNumber.toLowerCase(),
    notBeforeMs: Date.parse(certificate.validFrom),
    notAfterMs: Date.parse(certificate.validTo),
    fingerprint: certificate.fingerprint256.replaceAll(":", "").toLowerCase(),
    names: (certificate.subjectAltName ?? "").split(", ").filter(Boolean).map((each) =>
      canonicalName(each.slice(each.indexOf(":") + 1))
    ),
  };
}

/**
 * Returns a subject attribute, or an empty string if it is missing or repeated, which the cluster's CA never issues.
 */
function partOf(subject: string, part: string): string {
  const found = partsOf(subject, part);
  return found.length === 1 ? found[0] : "";
}

function partsOf(subject: string, part: string): string[] {
  return subject.split("\n").filter((line) => line.startsWith(`${part}=`))
    .map((line) => line.slice(part.length + 1));
}

/** Normalizes a DNS name or IP address for comparison, because an IPv6 address has many spellings. */
export function canonicalName(name: string): string {
  if (!name.includes(":")) return name.toLowerCase();
  const url = URL.parse(`http://[${name}]`);
  return url ? url.hostname.slice(1, -1) : name.toLowerCase();
}

/** Returns the SHA-256 of a certificate (PEM or DER) in lower-case hexadecimal. */
export async function fingerprintOf(certificate: string | Uint8Array): Promise<string> {
  if (typeof certificate === "string") return factsOf(openCertificate(certificate)).fingerprint;
  const bytes = certificate as Uint8Array<ArrayBuffer>;
  return encodeHex(new Uint8Array(await crypto.subtle.digest("SHA-256", bytes)));
}
