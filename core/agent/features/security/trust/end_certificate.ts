import {
  type Authority,
  canonicalName,
  type CertificateFacts,
  readCertificate,
} from "../../../../trust/mod.ts";

/** The certificate and private key (PEM) of one end of a TLS connection. Both are stored in one file. */
export interface EndCertificate {
  readonly certificate: string;
  readonly key: string;
  readonly facts: CertificateFacts;
  /** The number of renewals. A change restarts a program that cannot reload its certificate. */
  readonly renewals: number;
}

const block = (what: string) => new RegExp(`-----BEGIN ${what}-----[^-]+-----END ${what}-----\n`);
const certificateBlock = block("CERTIFICATE");
const keyBlock = block("PRIVATE KEY");
const renewalsLine = /^# Renewed: (\d+)$/m;

/** Returns the PEM file. Parsers ignore the comment before the first block. */
export function formatEnd({ certificate, key, renewals }: Omit<EndCertificate, "facts">): string {
  return `# Renewed: ${renewals}\n${certificate}${key}`;
}

/** Parses a certificate file. Returns `undefined` if the file is damaged or has another format. */
export function parseEnd(text: string): EndCertificate | undefined {
  const certificate = certificateBlock.exec(text)?.[0];
  const key = keyBlock.exec(text)?.[0];
  if (certificate === undefined || key === undefined) return undefined;
  try {
    const renewals = Number(renewalsLine.exec(text)?.[1] ?? 0);
    return { certificate, key, facts: readCertificate(certificate), renewals };
  } catch {
    return undefined;
  }
}

/** Whether a certificate is signed by the CA, is valid now, and has exactly these names. */
export async function isOfUse(
  { certificate, facts }: EndCertificate,
  { authority, names, nowMs }: {
    readonly authority: Authority;
    readonly names: readonly string[];
    readonly nowMs: number;
  },
): Promise<boolean> {
  if (facts.names.join() !== names.map(canonicalName).join()) return false;
  return await authority.verify(certificate, nowMs).then(() => true, () => false);
}

/** Returns the renewal time: when a third of the lifetime is left, minus `spread` (0 to 1) twelfths as jitter. */
export function renewalTimeMs(
  { notBeforeMs, notAfterMs }: Pick<CertificateFacts, "notBeforeMs" | "notAfterMs">,
  spread: number,
): number {
  const lifeMs = notAfterMs - notBeforeMs;
  return notAfterMs - lifeMs / 3 - spread * lifeMs / 12;
}
