import { sameJson } from "./json.ts";

/**
 * Maps the instance ids of a service on one host to their slots. A slot names an instance's units, files and claims, and stays
 * the same when a surge replica takes over the id of an old replica. By default, the slot equals the id.
 *
 * The mapping is one-to-one. If `web-0` has the slot `web-0b`, leftovers in the slot `web-0` have the id `web-0b`.
 */
export class SlotMap {
  readonly #slots: ReadonlyMap<string, string>;
  readonly #ids: ReadonlyMap<string, string>;
  /** The stored form, to spread into a document. */
  readonly field: { readonly slots?: Readonly<Record<string, string>> };

  /** @param slots The slots that differ from their ids, by id. */
  constructor(slots: Readonly<Record<string, string>> = {}) {
    this.#slots = new Map(Object.entries(slots));
    this.#ids = new Map([...this.#slots].map(([id, slot]) => [slot, id]));
    this.field = this.#slots.size > 0 ? { slots } : {};
  }

  slotOf(id: string): string {
    return this.#slots.get(id) ?? endOfChain(id, this.#ids);
  }

  idOf(slot: string): string {
    return this.#ids.get(slot) ?? endOfChain(slot, this.#slots);
  }

  /** Returns a function that translates the ids of another mapping, or `undefined` if both mappings are equal. */
  renamingFrom(other: SlotMap): ((id: string) => string) | undefined {
    return sameJson(this.field, other.field) ? undefined : (id) => this.idOf(other.slotOf(id));
  }
}

function endOfChain(start: string, links: ReadonlyMap<string, string>): string {
  let end = start;
  // The bound protects against a cycle in a damaged document.
  for (let left = links.size; left > 0 && links.has(end); left--) end = links.get(end)!;
  return end;
}
