import { sameJson, type ServiceRef } from "../../../../base/mod.ts";
import type { CertificateSettings } from "../../../../plan/mod.ts";
import type { KeySpec, Store } from "../../../../store/mod.ts";
import { readCertificate } from "../../../../trust/mod.ts";
import { endMs, keyName } from "./renewal.ts";

export interface CertificateNode {
  readonly ref: ServiceRef;
  readonly node: string;
  readonly wish: CertificateSettings;
}

export interface PreviousCertificate {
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
 */
export async function findPrevious(
  { maintenance: upkeep }: Pick<Store, "maintenance">,
  { ref, node, wish }: CertificateNode,
  known: Pick<KeySpec, "certificate" | "served"> | undefined,
  nowMs: number,
): Promise<PreviousCertificate | undefined> {
  if (!wish.acme || known && isUsable(known, nowMs)) return undefined;
  const candidates: (PreviousCertificate & { readonly rank: readonly number[] })[] = [];
  for (const name of await upkeep.keys()) {
    const spec = name === keyName(ref, wish) ? undefined : (await upkeep.key(name).listed())?.spec;
    const served = spec?.served;
    if (!served?.acme || served.ref.namespace !== ref.namespace || !isUsable(spec!, nowMs)) {
      continue;
    }
    const { names } = readCertificate(spec!.certificate!);
    const isOwn = sameJson(served.ref, ref) && served.node === node;
    const shared = wish.names.filter((wanted) => names.some((each) => overlap(each, wanted)));
    if (!isOwn && shared.length === 0) continue;
    const isSameServer = served.acme === wish.acme.directory;
    const rank = [Number(isOwn), Number(isSameServer), shared.length, Date.parse(served.issued)];
    candidates.push({ name, names, endMs: endMs(spec!), rank });
  }
  return candidates.sort((a, b) =>
    b.rank.map((value, at) => value - a.rank[at]).find((difference) => difference !== 0) ?? 0
  )[0];
}

function isUsable(known: Pick<KeySpec, "certificate" | "served">, nowMs: number): boolean {
  return !known.served!.isStandIn && endMs(known) > nowMs;
}

/** Whether two names are equal, or one is the wildcard for the other. */
function overlap(a: string, b: string): boolean {
  const wildcard = (name: string) => name.replace(/^[^.]*/, "*");
  return a === b || a === wildcard(b) || wildcard(a) === b;
}
