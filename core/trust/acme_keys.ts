import { x509 } from "./_x509.ts";
import { readCertificate } from "./certificate.ts";
import { importKey, publicKeyOf, signingAlgorithm } from "./keys.ts";

/** The key of an account at an ACME server (RFC 8555). */
export interface AccountKey {
  readonly jwk: Readonly<Record<string, string | undefined>>;
  /** Returns the key authorization for a challenge's token (section 8.1). */
  authorize(token: string): string;
  /** Returns the signed body of a request (section 6.2). Without a payload, the request is a POST-as-GET. */
  sign(header: object, payload?: object): Promise<string>;
}

/** @param privateKey PEM. */
export async function openAccountKey(privateKey: string): Promise<AccountKey> {
  const key = await importKey(privateKey);
  const { crv, kty, x, y } = await crypto.subtle.exportKey("jwk", key);
  const jwk = { crv, kty, x, y }; // a thumbprint requires this key order (RFC 7638)
  const thumbprint = await digestOf(JSON.stringify(jwk));
  return {
    jwk,
    authorize: (token) => `${token}.${thumbprint}`,
    async sign(header, payload) {
      const sign = (bytes: BufferSource) => crypto.subtle.sign(signingAlgorithm, key, bytes);
      return JSON.stringify(await signJws({ alg: "ES256", ...header }, payload, sign));
    },
  };
}

/** The credentials of an account that the CA has created outside ACME. */
export interface ExternalAccount {
  readonly id: string;
  readonly macKey: Uint8Array<ArrayBuffer>;
}

/** Returns the `externalAccountBinding` of a request to the `newAccount` URL (section 7.3.4). */
export async function bindExternalAccount(
  { jwk }: Pick<AccountKey, "jwk">,
  { id, macKey }: ExternalAccount,
  url: string,
): Promise<object> {
  const algorithm = { name: "HMAC", hash: "SHA-256" };
  const key = await crypto.subtle.importKey("raw", macKey, algorithm, false, ["sign"]);
  const sign = (bytes: BufferSource) => crypto.subtle.sign(algorithm, key, bytes);
  return await signJws({ alg: "HS256", kid: id, url }, jwk, sign);
}

/** Returns a certificate's identifier for ACME Renewal Information (RFC 9773, section 4.1), or `undefined` if it has none. */
export async function renewalIdOf(certificate: string): Promise<string | undefined> {
  const x = await x509();
  const keyId = new x.X509Certificate(certificate)
    .getExtension(x.AuthorityKeyIdentifierExtension)?.keyId;
  if (keyId === undefined) return undefined;
  const digits = BigInt(`0x${readCertificate(certificate).serial}`).toString(16);
  // A DER integer has whole bytes, and a leading zero byte if its top bit is set.
  const padding = digits.length % 2 === 1 ? "0" : /^[89a-f]/.test(digits) ? "00" : "";
  return [keyId, padding + digits].map((hex) => base64Of(Uint8Array.fromHex(hex))).join(".");
}

/** Returns a JSON Web Signature in the flattened serialization (RFC 7515). */
async function signJws(
  header: object,
  payload: object | undefined,
  sign: (bytes: BufferSource) => Promise<ArrayBuffer>,
): Promise<object> {
  const parts = {
    protected: base64Of(bytesOf(JSON.stringify(header))),
    payload: payload ? base64Of(bytesOf(JSON.stringify(payload))) : "",
  };
  const signature = base64Of(await sign(bytesOf(`${parts.protected}.${parts.payload}`)));
  return { ...parts, signature };
}

/** Returns the TXT record value for a DNS challenge's key authorization (section 8.4). */
export function dnsValueOf(authorization: string): Promise<string> {
  return digestOf(authorization);
}

/** Returns the certificate signing request (CSR) that finalizes an ACME order (section 7.4). */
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
