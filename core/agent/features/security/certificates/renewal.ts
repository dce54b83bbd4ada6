import {
  isWildcard,
  sameJson,
  type ServiceRef,
  stableJson,
  wildcardOf,
} from "../../../../base/mod.ts";
import type { CertificateSettings } from "../../../../plan/mod.ts";
import { type KeySpec, sha256 } from "../../../../store/mod.ts";
import { readCertificate } from "../../../../trust/mod.ts";
import type { KeyListing } from "./key_listing.ts";

const minuteMs = 60_000;
const hourMs = 60 * minuteMs;
export const dayMs = 24 * hourMs;

/** The lease time of an order: other hosts do not order the same certificate during this time. */
export const orderLeaseMs = 15 * minuteMs;

/** Backoff after failed orders. Let's Encrypt allows five failures per name and hour. */
const retriesMs = [1, 5, 20, 60, 120, 240, 480, 24 * 60].map((minutes) => minutes * minuteMs);
/** Near the certificate's expiry the backoff is shortened to this delay, which still respects the CA's rate limit. */
const urgentRetryMs = 30 * minuteMs;

/** The least pause after a rate limit, so that hundreds of waiting names do not flood the server. */
export const rateLimitRetryMs = 30 * minuteMs;
/** A rate limit raises an alert this long before a certificate expires, or at a quarter of a shorter lifetime. */
const expiryWarningMs = 7 * dayMs;

/** An ACME certificate with a shorter lifetime is renewed at half of it (Let's Encrypt, integration guide). */
const shortLifetimeMs = 10 * dayMs;

/** The longest interval between two requests for renewal information. */
export const renewalInfoIntervalMs = 12 * hourMs;

type StoredCertificate = Pick<KeySpec, "certificate" | "served">;

/**
 * Returns a certificate's name in shared storage. The name is stable, so a redeployed service reuses its certificate.
 */
export function keyName({ namespace }: ServiceRef, { names, acme, lifeMs }: CertificateSettings) {
  return shortDigest(stableJson([namespace, names.toSorted(), acme?.directory ?? "", lifeMs ?? 0]));
}

export function shortDigest(text: string): string {
  return sha256(text).slice(-24);
}

export function expiryMs({ certificate }: StoredCertificate): number {
  return readCertificate(certificate!).notAfterMs;
}

/** Returns when a certificate is due for renewal; 0 if it is due at once. */
export function renewalMs(stored: StoredCertificate, nowMs: number): number {
  const { acme, isStandIn, isRenewalRequested, renewalInfo } = stored.served!;
  const { notBeforeMs: validFromMs, notAfterMs } = readCertificate(stored.certificate!);
  if (isStandIn || isRenewalRequested || !acme && validFromMs > nowMs) return 0;
  const lifeMs = lifetimeMsOf(stored);
  const defaultMs = notAfterMs - lifeMs / (acme && lifeMs < shortLifetimeMs ? 2 : 3);
  return renewalInfo?.renew ? Math.min(defaultMs, Date.parse(renewalInfo.renew)) : defaultMs;
}

/** Returns when to request renewal information. The first request is delayed, so that a faulty server cannot cause a renewal loop. */
export function renewalInfoDueMs(stored: StoredCertificate, nowMs: number): number {
  const { acme, isStandIn, issued, renewalInfo } = stored.served!;
  if (!acme || isStandIn) return Infinity;
  const dueMs = renewalInfo
    ? Date.parse(renewalInfo.next)
    : Date.parse(issued) + Math.min(renewalInfoIntervalMs, lifetimeMsOf(stored) / 10);
  return unlessSkewed(dueMs, renewalInfoIntervalMs, nowMs);
}

/** Returns the earliest time for the next ACME order. */
export function orderDueMs(stored: StoredCertificate, nowMs: number): number {
  const { next = "", pauseMs = hourMs } = stored.served!.attempts ?? {};
  return Math.max(renewalMs(stored, nowMs), unlessSkewed(Date.parse(next) || 0, pauseMs, nowMs));
}

/** Returns until when the server has asked not to be contacted; 0 if it has not. */
export function notBeforeMs({ served }: StoredCertificate, nowMs: number): number {
  return unlessSkewed(Date.parse(served!.attempts?.notBefore ?? "") || 0, dayMs, nowMs);
}

/** Returns the backoff after `count` failed orders. It is shorter around the certificate's expiry. */
export function retryMs(stored: StoredCertificate, count: number, nowMs: number): number {
  const backoffMs = retriesMs[Math.min(count, retriesMs.length) - 1];
  return Math.min(backoffMs, Math.max(Math.abs(expiryMs(stored) - nowMs) / 10, urgentRetryMs));
}

/**
 * Whether a rate limit that lasts until `retryAtMs` needs an alert: the certificate in use is then about to expire, or the
 * name has then waited a day for its first certificate.
 */
export function isUrgent(
  stored: StoredCertificate,
  previous: Pick<PreviousCertificate, "endMs"> | undefined,
  retryAtMs: number,
): boolean {
  if (previous) return previous.endMs - retryAtMs < expiryWarningMs;
  const { isStandIn, issued } = stored.served!;
  if (isStandIn) return retryAtMs - Date.parse(issued) >= dayMs;
  return expiryMs(stored) - retryAtMs < Math.min(expiryWarningMs, lifetimeMsOf(stored) / 4);
}

/** Whether a key can be deleted: its order has expired, or its certificate expired a day ago and was not ordered since. */
export function isObsolete(
  stored: StoredCertificate & Pick<KeySpec, "order">,
  nowMs: number,
): boolean {
  if (stored.order) return Date.parse(stored.order.expires) < nowMs;
  if (stored.served === undefined) return false;
  const lastOrderMs = Date.parse(stored.served.attempts?.next ?? "") || 0;
  return Math.max(expiryMs(stored), lastOrderMs) < nowMs - dayMs;
}

function lifetimeMsOf(stored: StoredCertificate): number {
  return Math.max(0, expiryMs(stored) - Date.parse(stored.served!.issued));
}

/** Returns the end of a pause, or 0 if the end is so far ahead that a wrong clock must have written it. */
function unlessSkewed(untilMs: number, pauseMs: number, nowMs: number): number {
  return untilMs - nowMs > pauseMs + hourMs ? 0 : untilMs;
}

export interface CertificateNode {
  readonly ref: ServiceRef;
  readonly node: string;
  readonly wish: CertificateSettings;
  /** Set for the certificate of one host name of a node with `for_sites`. */
  readonly site?: string;
}

/** Returns the certificate of one host name of a node with `for_sites`. */
export function siteCertificate(
  { ref, node, wish }: CertificateNode,
  site: string,
): CertificateNode {
  const { acme, ...local } = wish;
  // An ACME server issues a wildcard certificate only after a DNS challenge.
  const settings = isWildcard(site) && !acme?.dnsCommand ? local : wish;
  return { ref, node, site, wish: { ...settings, names: [site] } };
}

interface PreviousCertificate {
  /** The name of the certificate's key in shared storage. */
  readonly name: string;
  readonly names: readonly string[];
  readonly endMs: number;
}

/**
 * Returns the certificate to serve while `known` is not issued or has expired, or `undefined` if there is no better
 * one.
 *
 * A certificate is stored under its names and its ACME server, so a change of either starts with no certificate. The
 * order of preference: issued for this node, issued by the same server, valid for the most names, issued last.
 * For a site, only certificates that are valid for its name count, because the node also has those of all other sites.
 */
export async function findPrevious(
  keys: KeyListing,
  { ref, node, wish, site }: CertificateNode,
  stored: StoredCertificate | undefined,
  nowMs: number,
): Promise<PreviousCertificate | undefined> {
  if (!wish.acme || stored && isUsable(stored, nowMs)) return undefined;
  const candidates: (PreviousCertificate & { readonly rank: readonly number[] })[] = [];
  const ownName = keyName(ref, wish);
  for (const { name, served, names, endMs } of await keys.issuedByAcme()) {
    if (name === ownName || served.ref.namespace !== ref.namespace || endMs <= nowMs) continue;
    const isSameNode = site === undefined && sameJson(served.ref, ref) && served.node === node;
    const shared = wish.names.filter((wanted) => names.some((each) => overlap(each, wanted)));
    if (!isSameNode && shared.length === 0) continue;
    const isSameServer = served.acme === wish.acme.directory;
    const rank = [
      Number(isSameNode),
      Number(isSameServer),
      shared.length,
      Date.parse(served.issued),
    ];
    candidates.push({ name, names, endMs, rank });
  }
  return candidates.sort((a, b) =>
    b.rank.map((value, at) => value - a.rank[at]).find((difference) => difference !== 0) ?? 0
  )[0];
}

function isUsable(stored: StoredCertificate, nowMs: number): boolean {
  return !stored.served!.isStandIn && expiryMs(stored) > nowMs;
}

/** Whether two names are equal, or one is the wildcard for the other. */
function overlap(a: string, b: string): boolean {
  return a === b || a === wildcardOf(b) || wildcardOf(a) === b;
}
