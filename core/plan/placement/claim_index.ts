/** Indexes the claims of a host. The index is cached by array, so that a plan does no work for each claim of an unchanged host. */
import { formatServiceRef, type ServiceRef } from "../../base/mod.ts";
import type { HeldClaim } from "./inventory.ts";

export interface ClaimIndex {
  /** By keys such as `tcp/80`. */
  readonly byKey: ReadonlyMap<string, HeldClaim>;
  /** The names of the services that hold claims. */
  readonly services: ReadonlySet<string>;
}

const indexes = new WeakMap<readonly HeldClaim[], ClaimIndex>();

export function indexClaims(claims: readonly HeldClaim[]): ClaimIndex {
  return indexes.getOrInsertComputed(claims, () => ({
    byKey: new Map(claims.map((each) => [`${each.kind}/${each.key}`, each])),
    services: new Set(claims.map(formatServiceRef)),
  }));
}

export function hasClaimOf(claims: readonly HeldClaim[], ref: ServiceRef): boolean {
  return indexClaims(claims).services.has(formatServiceRef(ref));
}
