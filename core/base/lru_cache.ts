/** Limits of an `LruCache`. The caller chooses the unit of the weights. */
export interface LruCacheLimits {
  readonly entriesMax: number;
  readonly weightMax?: number;
}

/**
 * A cache that evicts the least recently used entries if the entry count or the total weight exceeds its limit. A value
 * heavier than the weight limit is not cached.
 */
export class LruCache<Value> {
  readonly #bounds: Required<LruCacheLimits>;
  /** Ordered from least to most recently used. */
  readonly #entries = new Map<string, { readonly value: Value; readonly weight: number }>();
  #weight = 0;

  constructor({ entriesMax, weightMax = Infinity }: LruCacheLimits) {
    this.#bounds = { entriesMax, weightMax };
  }

  get(key: string): Value | undefined {
    const entry = this.#entries.get(key);
    if (entry === undefined) return undefined;
    this.#entries.delete(key);
    this.#entries.set(key, entry);
    return entry.value;
  }

  set(key: string, value: Value, weight = 0): void {
    this.delete(key);
    const { entriesMax, weightMax } = this.#bounds;
    if (weight > weightMax) return;
    this.#entries.set(key, { value, weight });
    this.#weight += weight;
    for (const oldest of this.#entries.keys()) {
      if (this.#entries.size <= entriesMax && this.#weight <= weightMax) return;
      this.delete(oldest);
    }
  }

  delete(key: string): void {
    const entry = this.#entries.get(key);
    if (entry === undefined) return;
    this.#entries.delete(key);
    this.#weight -= entry.weight;
  }
}
