import type { CertificateFacts } from "./certificate.ts";

/** A certificate's renewal status. */
export interface Renewal {
  /** `late` means that automatic renewal is overdue, although the certificate has not expired yet. */
  readonly state: "fresh" | "due" | "late" | "expired";
  /** The time until the certificate expires. */
  readonly leftMs: number;
}

/**
 * Returns a certificate's renewal status. Renewal is due after two thirds of the validity period. After five sixths it
 * is late, which leaves time to warn an administrator.
 */
export function renewalOf(
  { notBeforeMs, notAfterMs }: Pick<CertificateFacts, "notBeforeMs" | "notAfterMs">,
  nowMs: number,
): Renewal {
  const leftMs = notAfterMs - nowMs;
  const lifeMs = notAfterMs - notBeforeMs;
  if (leftMs <= 0) return { state: "expired", leftMs };
  if (leftMs <= lifeMs / 6) return { state: "late", leftMs };
  return { state: leftMs <= lifeMs / 3 ? "due" : "fresh", leftMs };
}
