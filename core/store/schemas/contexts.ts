/** The schema of the record of issued contexts. Older agents neither read nor write this document. */

export interface ContextsSpec {
  /** In the order of issue. */
  readonly issued: readonly IssuedContextSpec[];
  /**
   * Recent revocations, which stop a revoked context from issuing before its host has the key ring. They are not used to
   * authenticate requests.
   */
  readonly revoked: readonly { readonly name: string; readonly beforeMs: number }[];
}

/** One certificate of a context. Several certificates can have the same name. */
export interface IssuedContextSpec {
  readonly name: string;
  readonly role: string;
  /** If absent, the role applies to all namespaces. */
  readonly namespaces?: readonly string[];
  /** The certificate's validity period. */
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
  /** The fingerprint of the CA that signed the certificate. */
  readonly authority: string;
  /** The issuer, as named in the audit log. */
  readonly by: string;
  /**
   * The names of the contexts through which this context was issued, nearest first. Empty if it was issued on a host.
   * Each record has its whole chain, so that other records can be pruned.
   */
  readonly issuers: readonly string[];
}
