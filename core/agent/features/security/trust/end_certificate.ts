import type { Item } from "../../../../plugin/mod.ts";
import type { Clock, Random } from "../../../../ports/mod.ts";
import type { IssuedSpec } from "../../../../store/mod.ts";
import {
  type Authority,
  canonicalName,
  type CertificateFacts,
  certificateValidityMs,
  createKeyPair,
  createRevocationList,
  exportKey,
  issueForEdge,
  publicKeyOf,
  readCertificate,
} from "../../../../trust/mod.ts";
import type { TrustedEnd } from "../../../services/state/trusted_ends.ts";
import type { TargetAuthorities, TargetAuthority, TargetNode } from "./target_authorities.ts";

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
export async function isValidFor(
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

/** One end (client or server) of an instance's TLS connections. */
export interface InstanceEnd extends TargetAuthority {
  readonly item: Item;
  readonly end: TrustedEnd;
  readonly target: TargetNode;
  /** The DNS names and addresses of the instance. */
  readonly names: readonly string[];
  /** The existing certificate. */
  readonly existing?: EndCertificate;
}

/** Checks whether the holder of a client certificate still connects to the target. */
export type CheckHolder = (issued: IssuedSpec) => Promise<"there" | "leaving" | "gone">;

export interface IssuerParts {
  readonly clock: Pick<Clock, "nowMs">;
  readonly random: Random;
  readonly host: string;
  readonly authorities: Pick<TargetAuthorities, "recordIssued">;
}

/**
 * Issues certificates for ends with the same CA. Client certificates are recorded first, so that they can be revoked.
 */
export async function issueEnds<End extends InstanceEnd>(
  { clock, random, host, authorities }: IssuerParts,
  ends: readonly End[],
): Promise<readonly (readonly [End, EndCertificate])[]> {
  if (ends.length === 0) return [];
  const nowMs = clock.nowMs();
  const until = new Date(nowMs + certificateValidityMs).toISOString();
  const all = ends.map((each) => ({ each, serial: newSerial(random) }));
  const issued = all.filter(({ each }) => each.end.side === "source").map((
    { each: { end, item }, serial },
  ): [string, IssuedSpec] => {
    const connection = `${item.id}.${end.folder}`;
    return [serial, { service: item.service, connection, host, until }];
  });
  if (issued.length > 0) await authorities.recordIssued(ends[0].target, Object.fromEntries(issued));
  return await Promise.all(all.map(async ({ each, serial }) => {
    const { authority, end, item, existing, names } = each;
    const key = await keyOf(each);
    const certificate = await issueForEdge(authority, await publicKeyOf(key), {
      name: item.id,
      service: item.service,
      ...{ names, serial, nowMs },
      side: end.isPeer ? "peer" : end.side,
      lifeMs: certificateValidityMs,
    });
    const renewals = existing ? existing.renewals + 1 : 0;
    return [each, { certificate, key, facts: readCertificate(certificate), renewals }] as const;
  }));
}

/**
 * Reuses the key while the CA is unchanged, so that a program never reads a certificate and a key that do not match.
 */
async function keyOf({ authority, existing }: InstanceEnd): Promise<string> {
  const isReusable = existing !== undefined &&
    await authority.verify(existing.certificate, existing.facts.notBeforeMs).then(
      () => true,
      () => false,
    );
  return isReusable ? existing.key : await exportKey((await createKeyPair()).privateKey);
}

/** The client certificates that a server must reject. */
export interface RevokedCertificates {
  /** The comment at the top of the revocation list, which names the serial numbers. */
  readonly heading: string;
  readonly serials: readonly string[];
  /** Whether a further certificate will be revoked once its holder has stopped. */
  readonly hasLeaving: boolean;
}

/** Returns the unexpired certificates whose holders do not connect to the target any more. */
export async function findRevoked(
  { authority, issued }: TargetAuthority,
  find: CheckHolder,
  nowMs: number,
): Promise<RevokedCertificates> {
  const serials: string[] = [];
  let hasLeaving = false;
  for (const [serial, each] of Object.entries(issued).sort()) {
    if (Date.parse(each.until) <= nowMs) continue;
    const holderState = await find(each);
    if (holderState === "gone") serials.push(serial);
    if (holderState === "leaving") hasLeaving = true;
  }
  const heading = `# Refused: ${serials.join(" ") || "none"}\n# By: ${authority.facts.serial}\n`;
  return { heading, serials, hasLeaving };
}

/** Returns the revocation list file. The list is signed again only if its content has changed. */
export async function formatRevocationList(
  { authority }: TargetAuthority,
  { heading, serials }: RevokedCertificates,
  before: string | undefined,
): Promise<string> {
  if (before?.startsWith(heading)) return before;
  return heading + await createRevocationList(authority, serials);
}

/** Returns a random serial number. Its first digit is 4 to 7, because certificate parsers drop a leading 0. */
function newSerial(random: Random): string {
  const [first, ...rest] = random.bytes(16);
  return new Uint8Array([0x40 | first & 0x3f, ...rest]).toHex();
}
