import { compareStrings } from "../../../base/mod.ts";
import type { Manifest } from "../../../plugin/mod.ts";

/** A plugin's manifest, with the digest that a service is pinned to. */
export interface PinnedPlugin {
  readonly manifest: Manifest;
  readonly digest: string;
}

export class Realisers {
  readonly #plugins: readonly PinnedPlugin[];
  /** The pinned digests, by plugin name. */
  readonly pins: Readonly<Record<string, string>>;
  /** Cached, because every reconcile pass resolves every node. */
  readonly #forNodes = new WeakMap<readonly string[], PinnedPlugin | undefined>();

  constructor(plugins: Iterable<PinnedPlugin>) {
    this.#plugins = [...plugins].sort((a, b) => compareStrings(a.manifest.name, b.manifest.name));
    this.pins = Object.fromEntries(
      this.#plugins.map(({ manifest, digest }) => [manifest.name, digest]),
    );
  }

  get all(): readonly PinnedPlugin[] {
    return this.#plugins;
  }

  named(name: string): PinnedPlugin | undefined {
    return this.#plugins.find((each) => each.manifest.name === name);
  }

  /** Returns the plugin that implements the most derived of a node's types. */
  forNode(types: readonly string[]): PinnedPlugin | undefined {
    if (!this.#forNodes.has(types)) this.#forNodes.set(types, this.#findForNode(types));
    return this.#forNodes.get(types);
  }

  #findForNode(types: readonly string[]): PinnedPlugin | undefined {
    for (const type of types) {
      const found = this.#plugins.find(({ manifest }) => manifest.realises.nodes.includes(type));
      if (found) return found;
    }
    return undefined;
  }

  /** Returns the plugin that implements one side of a relationship. Most relationships have none. */
  forEdge(types: readonly string[], side: "source" | "target"): PinnedPlugin | undefined {
    for (const type of types) {
      const found = this.#plugins.find(({ manifest }) =>
        manifest.realises.edges.some((edge) => edge.type === type && edge.side === side)
      );
      if (found) return found;
    }
    return undefined;
  }
}
