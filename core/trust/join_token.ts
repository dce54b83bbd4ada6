import { fail } from "../base/mod.ts";
import type { Random } from "../ports/mod.ts";
import { decodeBase64Url, encodeBase64Url, encodeHex } from "./_base64.ts";

/** The data that a host needs to join a cluster. It is encoded as one string that a user can copy. */
export interface JoinToken {
  /** The id of the token's record in shared storage. */
  readonly id: string;
  /** The secret that authorizes a join. Shared storage holds only its hash. */
  readonly secret: string;
  readonly cluster: string;
  /** The SHA-256 fingerprint of the CA certificate, which the joining host uses to verify the server. */
  readonly authority: string;
  /** The `address:port` of each host to contact. */
  readonly endpoints: readonly string[];
  readonly expiresMs: number;
  /** The path of the shared storage on the host that created the token. */
  readonly state: string;
}

const prefix = "kht1_";
const tokenCharactersMax = 4_096;

/** Encodes a token as a string that starts with `kht1_`. */
export function formatToken(token: JoinToken): string {
  const { id, secret, cluster, authority, endpoints, expiresMs, state } = token;
  const parts = [id, secret, cluster, authority, endpoints, expiresMs, state];
  return prefix + encodeBase64Url(new TextEncoder().encode(JSON.stringify(parts)));
}

/** Decodes a token. Throws `TRUST_TOKEN_INVALID` if it is malformed, or `TRUST_TOKEN_EXPIRED` if it has expired. */
export function parseToken(text: string, nowMs: number): JoinToken {
  const token = read(text.trim());
  checkExpiry(token.expiresMs, nowMs);
  return token;
}

/** Throws `TRUST_TOKEN_EXPIRED` if the token has expired. */
export function checkExpiry(expiresMs: number, nowMs: number): void {
  if (nowMs <= expiresMs) return;
  fail("TRUST_TOKEN_EXPIRED", {
    what: "Cannot join: the token has expired",
    why: `It was valid until ${new Date(expiresMs).toISOString()}; this host's clock says ${
      new Date(nowMs).toISOString()
    }`,
    fix: "Create a new token on a host of the cluster: khutulun cluster token create",
  });
}

function read(text: string): JoinToken {
  if (text.length > tokenCharactersMax) refuse("It is too long");
  if (/^kht\d+_/.test(text) && !text.startsWith(prefix)) {
    refuse("It was created by a version of Khutulun with another token format");
  }
  if (!text.startsWith(prefix)) refuse(`A token starts with "${prefix}"`);
  const bytes = decodeBase64Url(text.slice(prefix.length));
  if (!bytes) refuse("The token is incomplete or was changed");
  let parts: unknown;
  try {
    parts = JSON.parse(new TextDecoder("utf-8", { fatal: true }).decode(bytes));
  } catch {
    refuse("The token is incomplete or was changed");
  }
  if (!Array.isArray(parts) || parts.length !== 7) refuse("The token is incomplete");
  const [id, secret, cluster, authority, endpoints, expiresMs, state] = parts;
  const isValid =
    [id, secret, cluster, authority, state].every((each) => typeof each === "string") &&
    typeof expiresMs === "number" && Array.isArray(endpoints) && endpoints.length > 0 &&
    endpoints.length <= 32 && endpoints.every((each) => typeof each === "string") &&
    /^[0-9a-f]{64}$/.test(authority) && /^[0-9a-z]{4,32}$/.test(id);
  if (!isValid) refuse("The token is incomplete");
  return { id, secret, cluster, authority, endpoints, expiresMs, state };
}

function refuse(why: string): never {
  fail("TRUST_TOKEN_INVALID", {
    what: "Cannot read the join token",
    why,
    fix: "Copy the whole token from the output of khutulun cluster token create",
  });
}

/** Returns a new secret of 128 bits, and a short id. */
export function newSecret(random: Random): { readonly id: string; readonly secret: string } {
  return { id: encodeHex(random.bytes(4)), secret: encodeBase64Url(random.bytes(16)) };
}

/** Hashes a token's secret for storage. The secret has 128 random bits, so it needs no key stretching. */
export async function hashSecret(secret: string): Promise<string> {
  const bytes = new TextEncoder().encode(`khutulun join ${secret}`);
  return encodeHex(new Uint8Array(await crypto.subtle.digest("SHA-256", bytes)));
}
