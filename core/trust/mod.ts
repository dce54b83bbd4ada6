/**
 * The cluster's cryptography: the certificate authority (CA), host and administrator certificates, join tokens, gossip
 * keys, and secrets that are sealed to hosts.
 *
 * The functions use WebCrypto and do no I/O. The agent stores the keys, `platform/` implements TLS, and callers pass in
 * the current time. X.509 certificates (RFC 5280) are parsed by the runtime, and created with `@peculiar/x509`, which
 * is loaded on first use. `acme/` is an ACME client (RFC 8555), which sends its requests through the `HttpClient` port.
 *
 *     const authority = await createAuthority({ cluster: "…", nowMs });
 *     const pair = await createKeyPair();
 *     const request = await createRequest(pair, { role: "host", name: "alpha" });
 *     const certificate = await authority.issue(request, { names: ["10.0.0.1"], nowMs });
 */
export { AcmeClient, AcmeError, type Proof, type Prover } from "./acme/client.ts";
export { dnsValueOf, type ExternalAccount, openAccountKey } from "./acme_keys.ts";
export {
  type Authority,
  authorityValidityMs,
  backdatedMs,
  certificateValidityMs,
  createAuthority,
  openAuthority,
} from "./authority.ts";
export {
  canonicalName,
  type CertificateFacts,
  fingerprintOf,
  readCertificate,
  type Role,
} from "./certificate.ts";
export { createRequest, openRequest, type Subject } from "./certificate_request.ts";
export { checkClock, clockSkewMsMax } from "./clock_skew.ts";
export { createRevocationList, type EdgeCertificate, issueForEdge } from "./edge_certificate.ts";
export { identityOf, type PeerCertificate, type PeerIdentity } from "./identity.ts";
export { createKeyPair, exportKey, importKey, publicKeyOf } from "./keys.ts";
export {
  addKey,
  createRing,
  formatRing,
  isLostRing,
  keyIdOf,
  type KeyRing,
  lostRing,
  newerRing,
  parseRing,
  removeOldKeys,
  revokeIn,
  ringCharactersMax,
  ringKeys,
  rotationOf,
  useNewKey,
} from "./key_ring.ts";
export { formatToken, hashSecret, type JoinToken, newSecret, parseToken } from "./join_token.ts";
export {
  issueTimeMs,
  mergeRevocations,
  requireRoom,
  type Revocation,
  revokedProblem,
} from "./revocation.ts";
export { type Renewal, renewalOf } from "./renewal.ts";
export {
  certifySealKey,
  createSealKey,
  openSealed,
  seal,
  type Sealed,
  type SealKey,
  secretBytesMax,
} from "./sealed.ts";
export { checkTokenUse, isPastRetention, type TokenRecord } from "./token_record.ts";
export { clusterServerName, hostServerName } from "./server_names.ts";
export { type OwnCertificate, parseOwnCertificate } from "./own_certificate.ts";
