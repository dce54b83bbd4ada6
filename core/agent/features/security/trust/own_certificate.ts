import {
  type Authority,
  type CertificateFacts,
  clusterServerName,
  createKeyPair,
  createRequest,
  exportKey,
  hostServerName,
  importKey,
  issueTimeMs,
  type KeyRing,
  readCertificate,
  type SealKey,
} from "../../../../trust/mod.ts";
import type { TrustOwner } from "./trust_files.ts";

/** The content of `host.pem`. */
export interface OwnParts {
  readonly certificate: string;
  readonly privateKey: string;
  readonly facts: CertificateFacts;
}

export async function parseOwn(text: string, { host }: TrustOwner): Promise<OwnParts> {
  const own = ownPartsOf(splitPem(text));
  await importKey(own.privateKey);
  if (own.facts.name !== host) throw new Error("It is another host's");
  return own;
}

export function ownPartsOf(
  own: { readonly certificate: string; readonly privateKey: string },
): OwnParts {
  return { ...own, facts: readCertificate(own.certificate) };
}

export function parseSealKey(text: string, { host }: TrustOwner): SealKey {
  const { certificate, privateKey } = JSON.parse(text) as SealKey;
  if (readCertificate(certificate).name !== host) throw new Error("It is another host's");
  JSON.parse(privateKey);
  return { certificate, privateKey };
}

export async function issueOwn(
  authority: Authority,
  owner: TrustOwner,
  { revoked = [] }: KeyRing,
  nowMs: number,
) {
  const { cluster, host, address } = owner;
  const pair = await createKeyPair();
  const names = [clusterServerName(cluster), hostServerName(cluster, host), address];
  const request = await createRequest(pair, { role: "host", name: host });
  return {
    // Date the certificate after any revocation, so that a removed host can rejoin.
    certificate: await authority.issue(request, {
      nowMs: issueTimeMs("host", host, revoked, nowMs),
      names,
    }),
    privateKey: await exportKey(pair.privateKey),
  };
}

export function pemOf(own: { readonly certificate: string; readonly privateKey: string }): string {
  return `${own.certificate.trim()}\n${own.privateKey}`;
}

export function splitPem(
  text: string,
): { readonly certificate: string; readonly privateKey: string } {
  const found = text.indexOf("-----BEGIN PRIVATE KEY-----");
  const at = found < 0 ? text.length : found;
  return { certificate: text.slice(0, at), privateKey: text.slice(at) };
}
