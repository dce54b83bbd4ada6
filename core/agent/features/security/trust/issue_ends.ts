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

/** One end of an instance's connections. */
export interface InstanceEnd extends TargetAuthority {
  readonly item: Item;
  readonly end: TrustedEnd;
  readonly target: TargetNode;
  /** The names and addresses that the instance is reached by. */
  readonly names: readonly string[];
  /** What it has already. */
  readonly known?: EndCertificate;
}

/** Says of a certificate whether its holder still connects. */
export type FindHolding = (issued: IssuedSpec) => Promise<"there" | "leaving" | "gone">;

export interface IssuerParts {
  readonly clock: Pick<Clock, "nowMs">;
  readonly random: Random;
  /** This host's id. */
  readonly host: string;
  readonly authorities: Pick<TargetAuthorities, "note">;
}

/**
 * Issues certificates for ends that trust the same authority.
 *
 * Those of sources are noted first: one that nobody knows of could never be refused.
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
 * Returns the key of a new certificate. It stays the same for as long as the authority does: a program that reads certificate and key one
 * after the other finds two that fit.
 */
async function keyOf({ authority, known }: InstanceEnd): Promise<string> {
  const isKept = known !== undefined &&
    await authority.verify(known.certificate, known.facts.notBeforeMs).then(
      () => true,
      () => false,
    );
  return isKept ? known.key : await exportKey((await createKeyPair()).privateKey);
}

/** The certificates that a target is to refuse. */
export interface Refused {
  /** What the file begins with, for people: it names them. */
  readonly heading: string;
  readonly serials: readonly string[];
  /** Whether there will be more, once somebody has stopped. */
  readonly hasLeaving: boolean;
}

/** Finds the certificates that a target is to refuse: those whose holders no longer connect to it. */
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

/** Returns the file of what a target refuses. It is signed again only when it names others than before. */
export async function formatRefused(
  { authority }: TargetAuthority,
  { heading, serials }: Refused,
  before: string | undefined,
): Promise<string> {
  if (before?.startsWith(heading)) return before;
  return heading + await createRevocationList(authority, serials);
}

/** Returns a number for a certificate, whose first digit is from 4 to 7: readers of certificates leave out a 0. */
function newSerial(random: Random): string {
  const [first, ...rest] = random.bytes(16);
  return new Uint8Array([0x40 | first & 0x3f, ...rest]).toHex();
}
