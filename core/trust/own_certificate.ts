/** Validates a certificate that a user supplies for a site, so that a proxy can load it. */
import { createPrivateKey, createPublicKey, type KeyObject, X509Certificate } from "node:crypto";
import { type InvalidSite, wildcardOf } from "../base/mod.ts";
import { type CertificateFacts, factsOf } from "./certificate.ts";

/** The parts as PEM, without any other text. */
export interface OwnCertificate {
  readonly certificate: string;
  readonly issuers: string;
  readonly key: string;
  readonly facts: CertificateFacts;
}

/** OpenSSL refuses smaller keys, and handshakes with larger keys would slow down all sites. */
const rsaBits = { min: 2_048, max: 4_096 };
const curves = /^(prime256v1|secp384r1|secp521r1|p-?(256|384|521))$/i;

/** The DER identifiers of MD5 and SHA-1 with RSA, and of SHA-1 with ECDSA (RFC 3279, section 2.2). */
const weakSignature = /06092a864886f70d01010[45]|06072a8648ce3d0401/;

const concatenate =
  "Put the certificate, its issuers and its unencrypted key into one file: cat fullchain.pem key.pem";
const reissue =
  "Get a certificate with SHA-256, and an RSA key of 2048 to 4096 bits or an ECDSA key";

/** Accepts the blocks in any order. Does not check the dates. */
export function parseOwnCertificate(text: string, name: string): OwnCertificate | InvalidSite {
  const parsed = parseBlocks(text);
  if ("why" in parsed) return parsed;
  const { chain, key } = parsed;
  const spki = (each: KeyObject): string => String(each.export({ type: "spki", format: "pem" }));
  const leaf = chain.find(({ publicKey }) => spki(publicKey) === spki(createPublicKey(key)));
  if (!leaf) {
    return { why: "The private key belongs to none of the certificates", fix: concatenate };
  }
  if (!isUsable(leaf.publicKey, rsaBits.max) || chain.some(isWeak)) {
    return { why: "A certificate has a weak or unsupported key or signature", fix: reissue };
  }
  const facts = factsOf(leaf);
  if (!facts.names.includes(name) && !facts.names.includes(wildcardOf(name))) {
    return {
      why: `The certificate is valid for ${facts.names.join(", ") || "no name"}`,
      fix: `Get a certificate with the subject alternative name "${name}"`,
    };
  }
  const pem = (each: X509Certificate): string => `${each.toString().trim()}\n`;
  return {
    certificate: pem(leaf),
    issuers: chain.filter((each) => each !== leaf).map(pem).join(""),
    key: String(key.export({ type: "pkcs8", format: "pem" })),
    facts,
  };
}

function parseBlocks(text: string): { chain: X509Certificate[]; key: KeyObject } | InvalidSite {
  const blocks = [
    ...text.matchAll(/-----BEGIN ([A-Z ]+)-----([A-Za-z0-9+/=\s]+)-----END \1-----/g),
  ];
  const [certificates, keys] = [/^CERTIFICATE$/, /^(RSA |EC )?PRIVATE KEY$/].map((kind) =>
    blocks.filter(([, label]) => kind.test(label)).map(([, label, body]) =>
      `-----BEGIN ${label}-----\n${
        body.replace(/\s/g, "").replace(/.{1,64}/g, "$&\n")
      }-----END ${label}-----\n`
    )
  );
  if (certificates.length === 0) return { why: "It has no PEM certificate", fix: concatenate };
  if (keys.length !== 1) {
    return { why: `It has ${keys.length} unencrypted private keys`, fix: concatenate };
  }
  try {
    const chain = certificates.map((each) => new X509Certificate(each));
    // The runtime decodes a public key only on access.
    return { chain: chain.filter(({ publicKey }) => publicKey), key: createPrivateKey(keys[0]) };
  } catch {
    return {
      why: "A certificate or the key is damaged, or has an unsupported type",
      fix: concatenate,
    };
  }
}

function isUsable(
  { asymmetricKeyType, asymmetricKeyDetails }: KeyObject,
  bitsMax: number,
): boolean {
  const { modulusLength = 0, namedCurve = "" } = asymmetricKeyDetails ?? {};
  return asymmetricKeyType === "rsa"
    ? modulusLength >= rsaBits.min && modulusLength <= bitsMax
    : curves.test(namedCurve);
}

/** No client checks the signature of a root certificate. */
function isWeak({ issuer, publicKey, raw, subject }: X509Certificate): boolean {
  return !isUsable(publicKey, Infinity) ||
    issuer !== subject && weakSignature.test(raw.toString("hex"));
}
