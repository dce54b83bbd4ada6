import { type ServiceRef, stableJson } from "../../base/mod.ts";
import type { CertificateWish } from "../../plan/mod.ts";
import { type KeySpec, sha256 } from "../../store/mod.ts";
import { readCertificate } from "../../trust/mod.ts";

const minuteMs = 60_000;
const hourMs = 60 * minuteMs;

/** For so long other hosts leave an order to the one that has begun it. */
export const orderMs = 15 * minuteMs;

/** Let's Encrypt refuses a name after five failures in an hour: these make four. */
const retriesMs = [minuteMs, 5 * minuteMs, 20 * minuteMs, hourMs];
const retryMinMs = 15_000;

type Known = Pick<KeySpec, "certificate" | "served">;

/** Names a certificate in the state. A service that is deployed again finds the one that it had. */
export function keyName({ namespace }: ServiceRef, { names, acme, lifeMs }: CertificateWish) {
  return shortDigest(stableJson([namespace, names.toSorted(), acme?.directory ?? "", lifeMs ?? 0]));
}

export function shortDigest(text: string): string {
  return sha256(text).slice(-24);
}

export function endMs({ certificate }: Known): number {
  return readCertificate(certificate!).notAfterMs;
}

/** Returns when a certificate is to be renewed: when a third of its life is left; at once where it stands in, or has not begun. */
export function renewalMs(known: Known, nowMs: number): number {
  const { issued, isStandIn } = known.served!;
  const { notBeforeMs, notAfterMs } = readCertificate(known.certificate!);
  if (isStandIn || !known.served!.acme && notBeforeMs > nowMs) return 0;
  return notAfterMs - (notAfterMs - Math.min(Date.parse(issued), notAfterMs)) / 3;
}

/** Returns when the next order may begin. A pause that a wrong clock has made too long is over. */
export function orderDueMs(known: Known, nowMs: number): number {
  const nextMs = Date.parse(known.served!.attempts?.next ?? "") || 0;
  return Math.max(renewalMs(known, nowMs), nextMs - nowMs > 2 * hourMs ? 0 : nextMs);
}

/** Returns the pause after an order that has failed: shorter where the certificate has little time left. */
export function retryMs(known: Known, count: number, nowMs: number): number {
  const usualMs = retriesMs[Math.min(count, retriesMs.length) - 1];
  const leftMs = endMs(known) - nowMs;
  return leftMs > 0 ? Math.min(usualMs, Math.max(leftMs / 10, retryMinMs)) : usualMs;
}

/** Whether a certificate expired a day ago, and no new one was ordered since. */
export function isOver(known: Known, nowMs: number): boolean {
  if (known.served === undefined) return false;
  const askedMs = Date.parse(known.served.attempts?.next ?? "") || 0;
  return Math.max(endMs(known), askedMs) < nowMs - 24 * hourMs;
}
