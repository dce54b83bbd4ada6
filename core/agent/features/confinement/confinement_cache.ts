import { LruCache } from "../../../base/mod.ts";
import type { Clout } from "../../../clout/mod.ts";
import type { Clock } from "../../../ports/mod.ts";
import type { ConfinementSpec, Store } from "../../../store/mod.ts";
import { readConfinement } from "./read_confinement.ts";

/** Limits the effect of a lost notification. */
const ageMsMax = 60 * 60_000;
const namespacesMax = 1_000;

/**
 * Caches that a namespace is not confined, so that an idle agent does not read shared storage for each service. A new graph always
 * causes a read. A graph that was read before the confinement was written has been checked by `namespace confine`.
 */
export class ConfinementCache {
  /** When each namespace was last found to be unconfined. */
  readonly #readAtMs = new LruCache<number>({ entriesMax: namespacesMax });
  readonly #unconfinedGraphs = new WeakSet<Clout>();

  constructor(private readonly store: Store, private readonly clock: Pick<Clock, "monotonicMs">) {}

  invalidate(namespace: string): void {
    this.#readAtMs.delete(namespace);
  }

  async of(namespace: string, clout: Clout): Promise<ConfinementSpec | undefined> {
    const nowMs = this.clock.monotonicMs();
    const ageMs = nowMs - (this.#readAtMs.get(namespace) ?? -Infinity);
    if (ageMs < ageMsMax && this.#unconfinedGraphs.has(clout)) return undefined;
    const spec = await readConfinement(this.store, namespace);
    if (spec === undefined) {
      this.#readAtMs.set(namespace, nowMs);
      this.#unconfinedGraphs.add(clout);
    } else this.invalidate(namespace);
    return spec;
  }
}
