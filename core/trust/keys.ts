import { fail, message, suggest } from "../base/mod.ts";
import { decodeBase64, encodeBase64 } from "./_base64.ts";

/** Certificates are signed with ECDSA over P-256 and SHA-256, which every TLS stack and browser supports. */
const keyAlgorithm = { name: "ECDSA", namedCurve: "P-256" } as const;
export const signingAlgorithm = { name: "ECDSA", hash: "SHA-256" } as const;

/** Returns a new key pair for a certificate. */
export async function createKeyPair(): Promise<CryptoKeyPair> {
  return await crypto.subtle.generateKey(keyAlgorithm, true, ["sign", "verify"]) as CryptoKeyPair;
}

/** Returns a private key as PEM (PKCS #8). */
export async function exportKey(key: CryptoKey): Promise<string> {
  const bytes = new Uint8Array(await crypto.subtle.exportKey("pkcs8", key));
  const lines = encodeBase64(bytes).match(/.{1,64}/g)!;
  return `-----BEGIN PRIVATE KEY-----\n${lines.join("\n")}\n-----END PRIVATE KEY-----\n`;
}

/** Imports a private key from PEM. Throws `TRUST_CERTIFICATE_INVALID` unless it is a P-256 key in PKCS #8 format. */
export async function importKey(pem: string): Promise<CryptoKey> {
  const body = /-----BEGIN PRIVATE KEY-----([\s\S]+)-----END PRIVATE KEY-----/.exec(pem)?.[1];
  const bytes = body === undefined ? undefined : decodeBase64(body.replaceAll(/\s/g, ""));
  try {
    if (!bytes) throw new Error("it is not PEM");
    return await crypto.subtle.importKey("pkcs8", bytes, keyAlgorithm, true, ["sign"]);
  } catch (error) {
    fail("TRUST_CERTIFICATE_INVALID", {
      what: "Cannot read the private key",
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

/** Derives the public key from a private key (PEM). */
export async function publicKeyOf(privateKey: string): Promise<CryptoKey> {
  const { kty, crv, x, y } = await crypto.subtle.exportKey("jwk", await importKey(privateKey));
  return await crypto.subtle.importKey("jwk", { kty, crv, x, y }, keyAlgorithm, true, ["verify"]);
}
