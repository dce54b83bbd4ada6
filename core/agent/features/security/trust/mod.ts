/**
 * Who may speak in the cluster, as the agent of one host keeps it: its own keys, join tokens, keys of the gossip, secrets,
 * and the log of who did what. What certificates and tokens are is in the room `trust/`.
 */
export { auditOfGossip } from "./audit_of_gossip.ts";
export { DataAccess } from "./data_access.ts";
export { HostTrust, openTrust } from "./host_trust.ts";
export type { TrustOwner } from "./trust_files.ts";
export { keepTrust } from "./keep_trust.ts";
export { ReaderFiles } from "./reader_files.ts";
export { SecretFiles } from "./secret_files.ts";
export { TrustedFiles } from "./trusted_files.ts";
export { followRing } from "./follow_ring.ts";
export { TrustDesk } from "./trust_desk.ts";
export type * from "./trust_use_cases.ts";
export { HostSeals, reachOf } from "./host_seals.ts";
export type { NodeCertificate } from "./trusted_files.ts";
