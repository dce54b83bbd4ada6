/** The documents of join tokens, secrets and certificates. */
import type { JsonObject } from "../../base/mod.ts";

/** The stored record of a join token. It contains only a hash of the secret, so it cannot be used to join. */
export interface TokenSpec {
  readonly id: string;
  readonly secretHash: string;
  readonly createdMs: number;
  readonly expiresMs: number;
  readonly isSingleUse: boolean;
  /** The creator of the token. */
  readonly by: string;
  readonly isRevoked: boolean;
  readonly revokedMs?: number;
  /** The hosts that joined with the token. */
  readonly uses: readonly { readonly host: string; readonly atMs: number }[];
}

/** A secret in shared storage: the ciphertext, and the hosts that can decrypt it. */
export interface SecretSpec {
  readonly sealed: JsonObject;
  /** The hosts that can decrypt the secret, each with the fingerprint of the certificate used for encryption. */
  readonly to: Readonly<Record<string, string>>;
  /** The hosts that are allowed to have the secret. If absent, all hosts are allowed. */
  readonly only?: readonly string[];
  /** The time at which the secret was set, RFC 3339. `by` is the author. */
  readonly at: string;
  readonly by: string;
  /** The time at which the secret got this value, if the same value was set again later. */
  readonly unchangedSince?: string;
  /** Identifies the value: the generation that first had it. A rollback restores the number with the value. Older versions wrote none. */
  readonly valueId?: number;
  /** The service whose deploy set the value. Absent after `secret set`. */
  readonly service?: string;
  /** The processes that were running with an earlier value when the secret was set, by service. */
  readonly readers?: Readonly<Record<string, readonly string[]>>;
}

export interface SecretRef {
  readonly namespace: string;
  readonly name: string;
}

/**
 * The mutual TLS data of a service: one certificate authority per node, and the client certificates that each authority
 * has issued.
 */
export interface TrustedSpec {
  /** By node name. */
  readonly nodes: Readonly<Record<string, TrustedNodeSpec>>;
}

/** The certificate authority of one node. */
export interface TrustedNodeSpec {
  /** PEM. */
  readonly certificate: string;
  /** The encrypted private key. `to` lists the hosts that can decrypt it, as in `SecretSpec`. */
  readonly sealed: JsonObject;
  readonly to: Readonly<Record<string, string>>;
  /** The issued client certificates, by serial number. Each certificate is recorded before it is handed out. */
  readonly issued: Readonly<Record<string, IssuedSpec>>;
}

/** An issued client certificate. */
export interface IssuedSpec {
  readonly service: string;
  /** The relationship that uses the certificate: `web-0.connection.0`. */
  readonly connection: string;
  readonly host: string;
  /** The expiry time, RFC 3339. */
  readonly until: string;
}

/** The certificate whose public key is used to encrypt secrets for a host. Only that host writes the document. */
export interface SealSpec {
  /** PEM. */
  readonly certificate: string;
}
