import { formatServiceRef, LruCache, type ServiceRef } from "../../../base/mod.ts";
import { partsOfInstanceId, type Step } from "../../../plan/mod.ts";
import type { ObservedSpec } from "../../../store/mod.ts";

type Build = NonNullable<ObservedSpec["builds"]>[number];

/** Remembers this host's builds until a pass publishes them. A build is a background command whose key starts with "build". */
export class BuildLog {
  readonly #builds = new LruCache<Map<string, Build>>({ entriesMax: 1_000 });

  record(ref: ServiceRef, { item, key }: Step, build: Omit<Build, "node">): void {
    if (!key.startsWith("build ")) return;
    const { node } = partsOfInstanceId(item);
    const builds = this.#builds.get(formatServiceRef(ref)) ?? new Map();
    this.#builds.set(formatServiceRef(ref), builds.set(node, { node, ...build }));
  }

  /** Returns the published builds with the changes since the last call. Drops the builds of nodes that `items` lacks. */
  take(ref: ServiceRef, published: readonly Build[], items: readonly string[]): Build[] {
    const changed = this.#builds.get(formatServiceRef(ref)) ?? [];
    this.#builds.delete(formatServiceRef(ref));
    const all = new Map([...published.map((each) => [each.node, each] as const), ...changed]);
    return [...all.values()].filter(({ node }) =>
      items.some((id) => partsOfInstanceId(id).node === node)
    );
  }
}
