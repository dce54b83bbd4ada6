import { x509 } from "./_x509.ts";
import { importKey, publicKeyOf, signingAlgorithm } from "./keys.ts";

/** The key of an account at an ACME server (RFC 8555). */
export interface AccountKey {
  readonly jwk: Readonly<Record<string, string | undefined>>;
  /** Returns the answer to a challenge (section 8.1). */
  authorize(token: string): string;
  /** Returns the body of a request (section 6.2); one without a payload only reads. */
  sign(header: object, payload?: object): Promise<string>;
}

/** @param privateKey PEM. */
export async function openAccountKey(privateKey: string): Promise<AccountKey> {
  const key = await importKey(privateKey);
  const { crv, kty, x, y } = await crypto.subtle.exportKey("jwk", key);
  const jwk = { crv, kty, x, y }; // a thumbprint has them in this order (RFC 7638)
  const thumbprint = await digestOf(JSON.stringify(jwk));
  return {
    jwk,
    authorize: (token) => `${token}.${thumbprint}`,
    async sign(header, payload) {
      const parts = {
        protected: base64Of(bytesOf(JSON.stringify({ alg: "ES256", ...header }))),
        payload: payload ? base64Of(bytesOf(JSON.stringify(payload))) : "",
      };
      const signed = bytesOf(`${parts.protected}.${parts.payload}`);
      const signature = base64Of(await crypto.subtle.sign(signingAlgorithm, key, signed));
      return JSON.stringify({ ...parts, signature });
    },
  };
}

/** Returns the value of the TXT record for an answer to a challenge (section 8.4). */
export function dnsValueOf(authorization: string): Promise<string> {
  return digestOf(authorization);
}

/** Returns the request for a server's certificate, as an order is finalized with it (section 7.4). */
export async function requestForNames(
  privateKey: string,
  names: readonly string[],
): Promise<string> {
  const x = await x509();
  const request = await x.Pkcs10CertificateRequestGenerator.create({
    keys: { privateKey: await importKey(privateKey), publicKey: await publicKeyOf(privateKey) },
    signingAlgorithm,
    extensions: [
      new x.SubjectAlternativeNameExtension(
        names.map((value) => ({ type: "dns" as const, value })),
      ),
    ],
  });
  return base64Of(request.rawData);
}

async function digestOf(text: string): Promise<string> {
  return base64Of(await crypto.subtle.digest("SHA-256", bytesOf(text)));
}

function bytesOf(text: string): Uint8Array<ArrayBuffer> {
  return new TextEncoder().encode(text);
}

function base64Of(bytes: ArrayBuffer | Uint8Array): string {
  return new Uint8Array(bytes).toBase64({ alphabet: "base64url", omitPadding: true });
}
