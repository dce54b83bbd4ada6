import { fail, type Message, message, suggest } from "../base/mod.ts";
import type { Random } from "../ports/mod.ts";
import type { Authority } from "./authority.ts";
import { decodeBase64, encodeBase64 } from "./_base64.ts";
import { openCertificate, readCertificate } from "./certificate.ts";

/**
 * A secret that is encrypted so that only selected hosts can decrypt it, and so can be kept in shared storage.
 *
 * A random AES-256-GCM key encrypts the value. For each host, that key is wrapped with a key derived by HKDF-SHA-256
 * from ECDH over P-256, between an ephemeral key and the host's key. This follows ECIES (SEC 1, section 5.1) and HPKE's
 * base mode (RFC 9180). The secret's name, the format version and the host are bound to the ciphertext, so that one
 * secret cannot be substituted for another. A host's public key must be certified by the cluster's CA, so that write
 * access to shared storage is not enough to add a recipient.
 */
export interface Sealed {
  readonly format: 1;
  /** The nonce and ciphertext, in base64. */
  readonly value: string;
  /** The ephemeral public key (a raw point), in base64. */
  readonly key: string;
  /** The wrapped content key for each host, in base64. */
  readonly wraps: Readonly<Record<string, string>>;
}

/** A host's key for decrypting sealed secrets. */
export interface SealKey {
  /** A serialized JSON Web Key. It never leaves its host. */
  readonly privateKey: string;
  /** PEM. */
  readonly certificate: string;
}

export const secretBytesMax = 64 * 1_024;

const curve = { name: "ECDH", namedCurve: "P-256" } as const;
const nonceBytes = 12;

/** Generates a host's sealing key, certified by the cluster's CA. */
export async function createSealKey(
  authority: Authority,
  host: string,
  nowMs: number,
): Promise<SealKey> {
  const pair = await crypto.subtle.generateKey(curve, true, ["deriveBits"]) as CryptoKeyPair;
  const lifeMs = authority.facts.notAfterMs - nowMs;
  const subject = { role: "seal", name: host } as const;
  return {
    privateKey: JSON.stringify(await crypto.subtle.exportKey("jwk", pair.privateKey)),
    certificate: await authority.issueFor(pair.publicKey, subject, { nowMs, lifeMs }),
  };
}

/**
 * Certifies an existing sealing key with another CA. The key is unchanged, so existing secrets can still be decrypted.
 */
export async function certifySealKey(
  authority: Authority,
  { privateKey, certificate }: SealKey,
  nowMs: number,
): Promise<SealKey> {
  const { kty, crv, x, y } = JSON.parse(privateKey);
  const key = await crypto.subtle.importKey("jwk", { kty, crv, x, y }, curve, true, []);
  const subject = { role: "seal", name: readCertificate(certificate).name } as const;
  const lifeMs = authority.facts.notAfterMs - nowMs;
  return { privateKey, certificate: await authority.issueFor(key, subject, { nowMs, lifeMs }) };
}

/** Encrypts the secret `name` for the hosts whose certificates are given. Verifies each certificate first. */
export async function seal(
  value: Uint8Array,
  options: {
    readonly name: string;
    readonly authority: Pick<Authority, "verify">;
    /** PEM. */
    readonly certificates: readonly string[];
    readonly random: Random;
    readonly nowMs: number;
  },
): Promise<Sealed> {
  const { name, authority, certificates, random, nowMs } = options;
  if (value.length > secretBytesMax) {
    fail("TRUST_SECRET_INVALID", {
      what: `Cannot store the secret "${name}"`,
      why: `It has ${value.length} bytes; the limit is ${secretBytesMax}`,
      fix: "Keep large files out of secrets: encrypt them, and keep their key here",
    });
  }
  const contentKey = random.bytes(32);
  const ephemeral = await crypto.subtle.generateKey(curve, true, ["deriveBits"]) as CryptoKeyPair;
  const point = new Uint8Array(await crypto.subtle.exportKey("raw", ephemeral.publicKey));
  const wraps: Record<string, string> = {};
  for (const certificate of certificates) {
    const { role, name: host } = await authority.verify(certificate, nowMs);
    if (role !== "seal") damaged(name, `The certificate of "${host}" is for another purpose`);
    const key = await wrappingKey(ephemeral.privateKey, await publicKeyOf(certificate), point);
    wraps[host] = encodeBase64(await encrypt(key, contentKey, `${name}\n${host}`, random));
  }
  const key = await importContentKey(contentKey);
  return {
    format: 1,
    value: encodeBase64(await encrypt(key, value, name, random)),
    key: encodeBase64(point),
    wraps,
  };
}

/** Decrypts a sealed secret. Throws `TRUST_SECRET_INVALID` if it was not sealed to this host, or was modified. */
export async function openSealed(
  sealed: Sealed,
  options: { readonly name: string; readonly host: string; readonly privateKey: string },
): Promise<Uint8Array> {
  const { name, host, privateKey } = options;
  const wrap = sealed.wraps[host];
  if (wrap === undefined) {
    fail("TRUST_SECRET_INVALID", {
      what: `Cannot open the secret "${name}" on host "${host}"`,
      why: `Hosts that may read it: ${Object.keys(sealed.wraps).join(", ") || "none"}`,
      fix: message("Set it again on a host that may read it: ", howToSet(name)),
    });
  }
  try {
    const own = await crypto.subtle.importKey("jwk", JSON.parse(privateKey), curve, false, [
      "deriveBits",
    ]);
    const point = decodeBase64(sealed.key)!;
    const other = await crypto.subtle.importKey("raw", point, curve, false, []);
    const key = await wrappingKey(own, other, point);
    const contentKey = await decrypt(key, decodeBase64(wrap)!, `${name}\n${host}`);
    return await decrypt(await importContentKey(contentKey), decodeBase64(sealed.value)!, name);
  } catch {
    damaged(
      name,
      "It was changed after it was encrypted, or is encrypted for another key of this host",
    );
  }
}

async function wrappingKey(
  privateKey: CryptoKey,
  publicKey: CryptoKey,
  salt: Uint8Array<ArrayBuffer>,
): Promise<CryptoKey> {
  const bits = await crypto.subtle.deriveBits({ name: "ECDH", public: publicKey }, privateKey, 256);
  const shared = await crypto.subtle.importKey("raw", bits, "HKDF", false, ["deriveKey"]);
  return await crypto.subtle.deriveKey(
    { name: "HKDF", hash: "SHA-256", salt, info: new TextEncoder().encode("khutulun secret 1") },
    shared,
    { name: "AES-GCM", length: 256 },
    false,
    ["encrypt", "decrypt"],
  );
}

async function publicKeyOf(certificate: string): Promise<CryptoKey> {
  const der = openCertificate(certificate).publicKey.export({ type: "spki", format: "der" });
  return await crypto.subtle.importKey("spki", der as Uint8Array<ArrayBuffer>, curve, false, []);
}

async function importContentKey(bytes: Uint8Array): Promise<CryptoKey> {
  const raw = bytes as Uint8Array<ArrayBuffer>;
  return await crypto.subtle.importKey("raw", raw, "AES-GCM", false, ["encrypt", "decrypt"]);
}

async function encrypt(
  key: CryptoKey,
  value: Uint8Array,
  context: string,
  random: Random,
): Promise<Uint8Array> {
  const iv = random.bytes(nonceBytes) as Uint8Array<ArrayBuffer>;
  const additionalData = new TextEncoder().encode(context);
  const text = await crypto.subtle.encrypt(
    { name: "AES-GCM", iv, additionalData },
    key,
    value as Uint8Array<ArrayBuffer>,
  );
  const whole = new Uint8Array(nonceBytes + text.byteLength);
  whole.set(iv);
  whole.set(new Uint8Array(text), nonceBytes);
  return whole;
}

async function decrypt(
  key: CryptoKey,
  whole: Uint8Array<ArrayBuffer>,
  context: string,
): Promise<Uint8Array> {
  const iv = whole.slice(0, nonceBytes);
  const additionalData = new TextEncoder().encode(context);
  const options = { name: "AES-GCM", iv, additionalData };
  return new Uint8Array(await crypto.subtle.decrypt(options, key, whole.slice(nonceBytes)));
}

function damaged(name: string, why: string): never {
  fail("TRUST_SECRET_INVALID", {
    what: `Cannot open the secret "${name}"`,
    why,
    fix: message("Set it again: ", howToSet(name)),
  });
}

/** Returns the command that sets a secret. `name` has the form `NAMESPACE/NAME`. */
function howToSet(name: string): Message {
  const [namespace, own] = name.split("/");
  return suggest(`secret set ${own} --namespace ${namespace} --file FILE`);
}
