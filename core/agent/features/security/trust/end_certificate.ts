import {
  type Authority,
  canonicalName,
  type CertificateFacts,
  readCertificate,
} from "../../../../trust/mod.ts";

/** The certificate and key of one end of a connection, as they are in one file. */
export interface EndCertificate {
  /** PEM. */
  readonly certificate: string;
  /** PEM. */
  readonly key: string;
  readonly facts: CertificateFacts;
  /** How often it took the place of another: a program that cannot read its files again restarts for that. */
  readonly renewals: number;
}

const block = (what: string) => new RegExp(`-----BEGIN ${what}-----[^-]+-----END ${what}-----\n`);
const certificateBlock = block("CERTIFICATE");
const keyBlock = block("PRIVATE KEY");
const renewalsLine = /^# Renewed: (\d+)$/m;

/** Returns the text of the file: what comes before the first block of a PEM file is for people. */
export function formatEnd({ certificate, key, renewals }: Omit<EndCertificate, "facts">): string {
  return `# Renewed: ${renewals}\n${certificate}${key}`;
}

/** Returns what the text of a file says; nothing where it is none of ours, or damaged. */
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

/** Whether a certificate still proves what it has to: it is the authority's, valid now, and has these names. */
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

/**
 * Returns when a certificate is to be renewed: when a third of its life is left, or up to a twelfth earlier.
 *
 * @param spread From 0 to 1, another one for each program: those of one day are not all renewed at once.
 */
export function renewalTimeMs(
  { notBeforeMs, notAfterMs }: Pick<CertificateFacts, "notBeforeMs" | "notAfterMs">,
  spread: number,
): number {
  const lifeMs = notAfterMs - notBeforeMs;
  return notAfterMs - lifeMs / 3 - spread * lifeMs / 12;
}
