import { type Authority, backdatedMs, isAddress } from "./authority.ts";
import { importKey, signingAlgorithm } from "./keys.ts";
import { x509 } from "./_x509.ts";

/** The content of a mutual TLS certificate for one end of a connection between two instances. */
export interface EdgeCertificate {
  /** The instance's name, such as `web-0`. `service` is its service, such as `shop`. */
  readonly name: string;
  readonly service: string;
  /** The subject alternative names: the instance's DNS names and IP addresses. */
  readonly names: readonly string[];
  /** Selects the extended key usage: client authentication for the source, server authentication for the target, or both. */
  readonly side: "source" | "target" | "peer";
  /** Hexadecimal, with a first digit from 1 to 7, so that all certificate parsers print the same text. */
  readonly serial: string;
  readonly nowMs: number;
  readonly lifeMs: number;
}

/** The maximum length of a subject attribute (RFC 5280, appendix A.1: `ub-common-name`). */
const partCharactersMax = 64;

/**
 * Issues a certificate (PEM) for one end of a connection, signed by the CA of the connection's target.
 *
 * It includes the key identifiers and key usages that RFC 5280 requires. Without them, OpenSSL rejects it under
 * `X509_V_FLAG_X509_STRICT`, which is the default since Python 3.13.
 */
export async function issueForEdge(
  authority: Authority,
  publicKey: CryptoKey,
  { name, service, names, side, serial, nowMs, lifeMs }: EdgeCertificate,
): Promise<string> {
  const x = await x509();
  const issuer = new x.X509Certificate(authority.certificate);
  const { clientAuth, serverAuth } = x.ExtendedKeyUsage;
  const usages = { source: [clientAuth], target: [serverAuth], peer: [clientAuth, serverAuth] };
  const certificate = await x.X509CertificateGenerator.create({
    serialNumber: serial,
    subject: [{ O: [part(service)] }, { CN: [part(name)] }],
    issuer: issuer.subjectName,
    publicKey,
    signingKey: await importKey(authority.privateKey),
    signingAlgorithm,
    notBefore: new Date(nowMs - backdatedMs),
    notAfter: new Date(Math.min(nowMs + lifeMs, authority.facts.notAfterMs)),
    extensions: [
      new x.BasicConstraintsExtension(false, undefined, true),
      new x.KeyUsagesExtension(x.KeyUsageFlags.digitalSignature, true),
      new x.ExtendedKeyUsageExtension(usages[side]),
      new x.SubjectAlternativeNameExtension(
        names.map((value) => ({ type: isAddress(value) ? "ip" as const : "dns" as const, value })),
      ),
      await x.SubjectKeyIdentifierExtension.create(publicKey),
      await x.AuthorityKeyIdentifierExtension.create(issuer.publicKey),
    ],
  });
  return `${certificate.toString("pem").trim()}\n`;
}

/**
 * Creates a CA's certificate revocation list (CRL) in PEM.
 *
 * The CRL has the same validity period as the CA, because OpenSSL rejects all certificates if the CRL has expired or is
 * not valid yet. Callers rewrite the CRL whenever it changes.
 */
export async function createRevocationList(
  authority: Authority,
  serials: readonly string[],
): Promise<string> {
  const x = await x509();
  const issuer = new x.X509Certificate(authority.certificate);
  const at = new Date(authority.facts.notBeforeMs);
  const list = await x.X509CrlGenerator.create({
    issuer: issuer.subjectName,
    thisUpdate: at,
    nextUpdate: new Date(authority.facts.notAfterMs),
    entries: serials.map((serialNumber) => ({
      serialNumber,
      revocationDate: at,
      reason: x.X509CrlReason.cessationOfOperation,
    })),
    extensions: [await x.AuthorityKeyIdentifierExtension.create(issuer.publicKey)],
    signingKey: await importKey(authority.privateKey),
    signingAlgorithm,
  });
  // The library writes "BEGIN CRL", but OpenSSL requires "BEGIN X509 CRL".
  return `${list.toString("pem").trim().replaceAll(/(?<=BEGIN |END )CRL/g, "X509 CRL")}\n`;
}

function part(text: string): string {
  return text.slice(0, partCharactersMax);
}
