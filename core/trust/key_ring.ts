import { fail } from "../base/mod.ts";
import type { Random } from "../ports/mod.ts";
import { decodeBase64, encodeBase64, encodeHex } from "./_base64.ts";
import { mergeRevocations, type Revocation } from "./revocation.ts";

/**
 * The gossip keys and the certificate revocations, which hosts replicate as one value. A merge keeps the newer keys and
 * the revocations of both sides.
 *
 * A key rotation has three generations: the new key is added, then made primary, and then the old key is removed. All
 * live hosts must have each generation before the next is created. Any host with the newest generation can resume an
 * interrupted rotation.
 */
export interface KeyRing {
  /** Incremented by every change. */
  readonly generation: number;
  /** AES-256 keys of 32 bytes each, in base64. */
  readonly keys: readonly string[];
  /** The index in `keys` of the key that encrypts. */
  readonly primary: number;
  readonly revoked?: readonly Revocation[];
}

const keyBytes = 32;
const keysMax = 8;
/** The maximum length of a formatted keyring, with room for the full list of revocations. */
export const ringCharactersMax = 2 * 1_024 * 1_024;

/** Creates the keyring of a new cluster. */
export function createRing(random: Random): KeyRing {
  return { generation: 1, keys: [encodeBase64(random.bytes(keyBytes))], primary: 0 };
}

/**
 * Creates a placeholder with a random key, for a host that has lost its keyring. Its generation is 0, so any real
 * keyring replaces it, and `parseRing` on other hosts rejects it.
 */
export function lostRing(random: Random): KeyRing {
  return { generation: 0, keys: [encodeBase64(random.bytes(keyBytes))], primary: 0 };
}

/** Whether the keyring is a placeholder from `lostRing`. */
export function isLostRing({ generation }: KeyRing): boolean {
  return generation === 0;
}

/** Returns the phase of the key rotation. `none` means that the keyring has a single key. */
export function rotationOf(ring: KeyRing): "none" | "added" | "used" {
  if (ring.keys.length === 1) return "none";
  return ring.primary === ring.keys.length - 1 ? "used" : "added";
}

/** Returns the keyring with an additional key that is not primary yet. */
export function addKey(ring: KeyRing, random: Random): KeyRing {
  const keys = [...ring.keys, encodeBase64(random.bytes(keyBytes))];
  return { ...ring, generation: ring.generation + 1, keys };
}

/** Returns the keyring with the newest key as the primary key. */
export function useNewKey(ring: KeyRing): KeyRing {
  return { ...ring, generation: ring.generation + 1, primary: ring.keys.length - 1 };
}

/** Returns the keyring with only the primary key. */
export function removeOldKeys(ring: KeyRing): KeyRing {
  const keys = [ring.keys[ring.primary]];
  return { ...ring, generation: ring.generation + 1, keys, primary: 0 };
}

/** Returns the keyring with additional certificate revocations. */
export function revokeIn(ring: KeyRing, ...revocations: readonly Revocation[]): KeyRing {
  const revoked = mergeRevocations(ring.revoked ?? [], revocations);
  return { ...ring, generation: ring.generation + 1, revoked };
}

/**
 * Merges two keyrings: keeps the newer keys and the revocations of both. If concurrent rotations produce the same
 * generation, all hosts break the tie in the same way. Both keyrings still contain the primary key, so gossip keeps
 * working.
 */
export function newerRing(a: KeyRing, b: KeyRing): KeyRing {
  const newer = newerKeys(a, b);
  const revoked = mergeRevocations(a.revoked ?? [], b.revoked ?? []);
  return revoked.length === 0 ? newer : { ...newer, revoked };
}

function newerKeys(a: KeyRing, b: KeyRing): KeyRing {
  if (a.generation !== b.generation) return a.generation > b.generation ? a : b;
  return formatRing(a) >= formatRing(b) ? a : b;
}

/** Returns the decoded keys for the gossip module, primary key first. */
export function ringKeys({ keys, primary }: KeyRing): Uint8Array[] {
  return [keys[primary], ...keys.filter((_, index) => index !== primary)]
    .map((key) => decodeBase64(key)!);
}

/** Returns a non-secret id for a key: the first digits of its SHA-256. */
export async function keyIdOf(key: string): Promise<string> {
  const digest = await crypto.subtle.digest("SHA-256", decodeBase64(key)!);
  return encodeHex(new Uint8Array(digest)).slice(0, 12);
}

export function formatRing({ generation, keys, primary, revoked = [] }: KeyRing): string {
  const list = revoked.map(({ role, name, beforeMs }) => ({ role, name, beforeMs }));
  return JSON.stringify({ generation, keys, primary, ...(list.length > 0 && { revoked: list }) });
}

/** Parses a keyring. Throws `TRUST_KEYS_INVALID` if it is malformed. */
export function parseRing(text: string): KeyRing {
  let json: Partial<KeyRing> | null = null;
  try {
    json = JSON.parse(text);
  } catch {
    // reported below
  }
  const { generation, keys, primary, revoked = [] } = json ?? {};
  const isValid = Number.isSafeInteger(generation) && generation! > 0 && Array.isArray(keys) &&
    keys.length > 0 && keys.length <= keysMax && Number.isSafeInteger(primary) &&
    keys[primary!] !== undefined &&
    keys.every((key) => typeof key === "string" && decodeBase64(key)?.length === keyBytes) &&
    Array.isArray(revoked) && revoked.every(isRevocation);
  if (!isValid) {
    fail("TRUST_KEYS_INVALID", {
      what: "Cannot read the gossip keys",
      why: "The file is damaged or incomplete",
      fix: "No action is needed: this host fetches the keys from the other hosts automatically",
    });
  }
  const all = mergeRevocations(revoked, []);
  const ring = { generation: generation!, keys: keys!, primary: primary! };
  return all.length > 0 ? { ...ring, revoked: all } : ring;
}

function isRevocation(value: Partial<Revocation> | null): boolean {
  return (value?.role === "host" || value?.role === "admin") && typeof value.name === "string" &&
    value.name.length <= 255 && Number.isSafeInteger(value.beforeMs);
}
