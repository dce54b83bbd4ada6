import type { Item } from "../../../../plugin/mod.ts";
import type { Clock, Random } from "../../../../ports/mod.ts";
import type { IssuedSpec } from "../../../../store/mod.ts";
import {
  certificateValidityMs,
  createKeyPair,
  createRevocationList,
  exportKey,
  issueForEdge,
  publicKeyOf,
  readCertificate,
} from "../../../../trust/mod.ts";
import type { TrustedEnd } from "../../../services/state/trusted_ends.ts";
import type { EndCertificate } from "./end_certificate.ts";
import type { TargetAuthorities, TargetAuthority, TargetNode } from "./target_authorities.ts";

/** One end (client or server) of an instance's TLS connections. */
export interface InstanceEnd extends TargetAuthority {
  readonly item: Item;
  readonly end: TrustedEnd;
  readonly target: TargetNode;
  /** The DNS names and addresses of the instance. */
  readonly names: readonly string[];
  /** The existing certificate. */
  readonly known?: EndCertificate;
}

/** Checks whether the holder of a client certificate still connects to the target. */
export type FindHolding = (issued: IssuedSpec) => Promise<"there" | "leaving" | "gone">;

export interface IssuerParts {
  readonly clock: Pick<Clock, "nowMs">;
  readonly random: Random;
  readonly host: string;
  readonly authorities: Pick<TargetAuthorities, "note">;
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
  if (issued.length > 0) await authorities.note(ends[0].target, Object.fromEntries(issued));
  return await Promise.all(all.map(async ({ each, serial }) => {
    const { authority, end, item, known, names } = each;
    const key = await keyOf(each);
    const certificate = await issueForEdge(authority, await publicKeyOf(key), {
      name: item.id,
      service: item.service,
      ...{ names, serial, nowMs },
      side: end.side,
      lifeMs: certificateValidityMs,
    });
    const renewals = known ? known.renewals + 1 : 0;
    return [each, { certificate, key, facts: readCertificate(certificate), renewals }] as const;
  }));
}

/**
 * Reuses the key while the CA is unchanged, so that a program never reads a certificate and a key that do not match.
 */
async function keyOf({ authority, known }: InstanceEnd): Promise<string> {
  const isKept = known !== undefined &&
    await authority.verify(known.certificate, known.facts.notBeforeMs).then(
      () => true,
      () => false,
    );
  return isKept ? known.key : await exportKey((await createKeyPair()).privateKey);
}

/** The client certificates that a server must reject. */
export interface Refused {
  /** The comment at the top of the revocation list, which names the serial numbers. */
  readonly heading: string;
  readonly serials: readonly string[];
  /** Whether a further certificate will be revoked once its holder has stopped. */
  readonly hasLeaving: boolean;
}

/** Returns the unexpired certificates whose holders do not connect to the target any more. */
export async function findRefused(
  { authority, issued }: TargetAuthority,
  find: FindHolding,
  nowMs: number,
): Promise<Refused> {
  const serials: string[] = [];
  let hasLeaving = false;
  for (const [serial, each] of Object.entries(issued).sort()) {
    if (Date.parse(each.until) <= nowMs) continue;
    const holding = await find(each);
    if (holding === "gone") serials.push(serial);
    if (holding === "leaving") hasLeaving = true;
  }
  const heading = `# Refused: ${serials.join(" ") || "none"}\n# By: ${authority.facts.serial}\n`;
  return { heading, serials, hasLeaving };
}

/** Returns the revocation list file. The list is signed again only if its content has changed. */
export async function formatRefused(
  { authority }: TargetAuthority,
  { heading, serials }: Refused,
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
