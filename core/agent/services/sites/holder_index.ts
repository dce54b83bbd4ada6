/**
 * Indexes the document with the claims on sites. The store returns the same array until the document changes, and the index is cached
 * by array, so a deploy that keeps its sites does no work for each site of the cluster.
 */
import { formatServiceRef, wildcardOf } from "../../../base/mod.ts";
import type { SiteHolderSpec } from "../../../store/mod.ts";

interface HolderIndex {
  readonly byService: ReadonlyMap<string, SiteHolderSpec>;
  readonly byName: ReadonlyMap<string, readonly SiteHolderSpec[]>;
  /** By the wildcard that matches a name. */
  readonly byWildcard: ReadonlyMap<string, readonly SiteHolderSpec[]>;
}

const indexes = new WeakMap<readonly SiteHolderSpec[], HolderIndex>();

export function indexHolders(holders: readonly SiteHolderSpec[]): HolderIndex {
  return indexes.getOrInsertComputed(holders, () => {
    const byName = new Map<string, SiteHolderSpec[]>();
    const byWildcard = new Map<string, SiteHolderSpec[]>();
    for (const holder of holders) {
      for (const name of holder.sites?.map(nameOf) ?? []) {
        byName.getOrInsert(name, []).push(holder);
        byWildcard.getOrInsert(wildcardOf(name), []).push(holder);
      }
    }
    const byService = new Map(holders.map((each) => [formatServiceRef(each), each]));
    return { byService, byName, byWildcard };
  });
}

/** Returns the holders of the given names, of their wildcards, and of the names that a given wildcard matches. */
export function holdersOverlapping(
  holders: readonly SiteHolderSpec[],
  names: readonly string[],
): SiteHolderSpec[] {
  const { byName, byWildcard } = indexHolders(holders);
  const found = names.flatMap((name) =>
    [byName.get(name), byName.get(wildcardOf(name)), byWildcard.get(name)].flatMap((it) => it ?? [])
  );
  return [...new Set(found)];
}

export function nameOf(site: string): string {
  return site.split("/", 1)[0];
}
