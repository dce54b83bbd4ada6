import type { X509Certificate } from "node:crypto";
import { fail, message, suggest } from "../base/mod.ts";
import { type CertificateFacts, factsOf, openCertificate, readCertificate } from "./certificate.ts";
import { nameOf, openRequest, type Subject } from "./certificate_request.ts";
import { createKeyPair, exportKey, importKey, signingAlgorithm } from "./keys.ts";
import { x509 } from "./_x509.ts";

const dayMs = 24 * 60 * 60 * 1_000;

/** The validity period of a CA. Rotation is manual, so `doctor` warns a year before the CA expires. */
export const authorityValidityMs = 10 * 365 * dayMs;
/** The validity period of host and administrator certificates. They are renewed after two thirds of it. */
export const certificateValidityMs = 90 * dayMs;
/** New certificates are backdated by this much, because other hosts' clocks may be behind. */
export const backdatedMs = 10 * 60 * 1_000;

/** A cluster's certificate authority. */
export interface Authority {
  /** PEM. */
  readonly certificate: string;
  /** PEM. The key never leaves the cluster's hosts. */
  readonly privateKey: string;
  readonly facts: CertificateFacts;

  /** Issues a certificate (PEM) for a certificate signing request (PEM). */
  issue(request: string, options: IssueOptions): Promise<string>;
  /**
   * Issues a certificate directly for a public key. Sealing keys need this, because an ECDH key cannot sign a request.
   */
  issueFor(publicKey: CryptoKey, subject: Subject, options: IssueOptions): Promise<string>;
  /**
   * Verifies a certificate's signature and validity period, and returns its fields. Each kind of failure has its own
   * problem code.
   */
  verify(certificate: string | Uint8Array, nowMs: number): Promise<CertificateFacts>;
}

export interface IssueOptions {
  readonly nowMs: number;
  /** The subject alternative names: the server's DNS names and IP addresses. */
  readonly names?: readonly string[];
  readonly lifeMs?: number;
}

/** Creates the self-signed CA of a new cluster. */
export async function createAuthority(
  { cluster, nowMs, lifeMs = authorityValidityMs }: {
    readonly cluster: string;
    readonly nowMs: number;
    readonly lifeMs?: number;
  },
): Promise<Authority> {
  const x = await x509();
  const keys = await createKeyPair();
  const certificate = await x.X509CertificateGenerator.createSelfSigned({
    name: `O=khutulun, CN=${cluster}`,
    keys,
    signingAlgorithm,
    // The clock may be ahead. Certificates that are issued after it is corrected must still chain to a valid CA.
    notBefore: new Date(0),
    notAfter: new Date(nowMs + lifeMs),
    extensions: [
      new x.BasicConstraintsExtension(true, 0, true),
      new x.KeyUsagesExtension(x.KeyUsageFlags.keyCertSign | x.KeyUsageFlags.cRLSign, true),
      await x.SubjectKeyIdentifierExtension.create(keys.publicKey),
    ],
  });
  return await openAuthority(
    `${certificate.toString("pem").trim()}\n`,
    await exportKey(keys.privateKey),
  );
}

/** Loads a CA from its certificate and private key (PEM). */
export async function openAuthority(certificate: string, privateKey: string): Promise<Authority> {
  return new X509Authority(
    certificate,
    privateKey,
    readCertificate(certificate),
    await importKey(privateKey),
  );
}

class X509Authority implements Authority {
  readonly #signingKey: CryptoKey;

  constructor(
    readonly certificate: string,
    readonly privateKey: string,
    readonly facts: CertificateFacts,
    signingKey: CryptoKey,
  ) {
    this.#signingKey = signingKey;
  }

  async issue(request: string, options: IssueOptions): Promise<string> {
    const { subject, publicKey } = await openRequest(request);
    return await this.issueFor(publicKey, subject, options);
  }

  async issueFor(
    publicKey: CryptoKey,
    subject: Subject,
    { nowMs, names = [], lifeMs = certificateValidityMs }: IssueOptions,
  ): Promise<string> {
    const x = await x509();
    const notAfterMs = Math.min(nowMs + lifeMs, this.facts.notAfterMs);
    const usages = subject.role === "host"
      ? [x.ExtendedKeyUsage.serverAuth, x.ExtendedKeyUsage.clientAuth]
      : [x.ExtendedKeyUsage.clientAuth];
    const certificate = await x.X509CertificateGenerator.create({
      subject: nameOf(subject),
      issuer: this.facts.issuer,
      publicKey,
      signingKey: this.#signingKey,
      signingAlgorithm,
      notBefore: new Date(nowMs - backdatedMs),
      notAfter: new Date(notAfterMs),
      extensions: [
        new x.BasicConstraintsExtension(false, undefined, true),
        ...(subject.role === "seal" ? [] : [new x.ExtendedKeyUsageExtension(usages)]),
        ...(names.length === 0 ? [] : [
          new x.SubjectAlternativeNameExtension(
            names.map((value) => ({
              type: isAddress(value) ? "ip" as const : "dns" as const,
              value,
            })),
          ),
        ]),
      ],
    });
    return `${certificate.toString("pem").trim()}\n`;
  }

  // deno-lint-ignore require-await -- a thrown problem must reject the promise
  async verify(certificate: string | Uint8Array, nowMs: number): Promise<CertificateFacts> {
    const shown = openCertificate(certificate);
    const facts = factsOf(shown);
    const isOurs = isSignedBy(shown, openCertificate(this.certificate));
    if (!isOurs) {
      fail("TRUST_CERTIFICATE_FOREIGN", {
        what: `Cannot trust the certificate of "${facts.name}"`,
        why: `It is not signed by this cluster's certificate authority (${this.facts.name})`,
        fix: message(
          "Use a certificate of this cluster: ",
          suggest("context create", "host"),
          ", or ",
          suggest("join"),
        ),
      });
    }
    // Skip the validity check for sealing keys, so that a wrong clock cannot prevent secrets from being sealed to a
    // host.
    if (facts.role !== "seal") checkTime(facts, nowMs);
    return facts;
  }
}

function isSignedBy(certificate: X509Certificate, authority: X509Certificate): boolean {
  try {
    return certificate.verify(authority.publicKey);
  } catch {
    return false; // the certificate was signed with another key type
  }
}

/** Throws if a certificate has expired or is not valid yet. */
export function checkTime(
  { name, notBeforeMs, notAfterMs }: Pick<CertificateFacts, "name" | "notBeforeMs" | "notAfterMs">,
  nowMs: number,
): void {
  const text = (ms: number) => new Date(ms).toISOString();
  if (nowMs > notAfterMs) {
    fail("TRUST_CERTIFICATE_EXPIRED", {
      what: `Cannot trust the certificate of "${name}"`,
      why: `It was valid until ${text(notAfterMs)}; this host's clock says ${text(nowMs)}`,
      fix: message(
        "Create a new one (",
        suggest("context create", "host"),
        "), or correct the clock",
      ),
    });
  }
  if (nowMs < notBeforeMs) {
    fail("TRUST_CERTIFICATE_EARLY", {
      what: `Cannot trust the certificate of "${name}"`,
      why: `It is valid from ${text(notBeforeMs)}; this host's clock says ${text(nowMs)}`,
      fix: "Correct the clocks, preferably with NTP (timedatectl set-ntp true)",
    });
  }
}

export function isAddress(name: string): boolean {
  return /^\d+\.\d+\.\d+\.\d+$/.test(name) || name.includes(":");
}
