import { formatServiceRef, type ServiceRef, type SlotMap } from "../../base/mod.ts";
import type { Ledger, Owned, ReleasedResource } from "../store.ts";
import type { JournalLedger } from "./ledger.ts";

/** Stores resources by slot, so that an instance can change its id without a write that a crash could interrupt. */
export class SlotLedger implements Ledger {
  /** Has only the services in which a slot differs from its id. */
  readonly #slots = new Map<string, SlotMap>();

  constructor(private readonly journal: JournalLedger) {}

  useSlots(ref: ServiceRef, slots: SlotMap): void {
    if (slots.field.slots) this.#slots.set(formatServiceRef(ref), slots);
    else this.#slots.delete(formatServiceRef(ref));
  }

  add(ref: ServiceRef, additions: readonly Owned[]): Promise<void> {
    return this.journal.add(ref, this.#bySlot(ref, additions));
  }

  set(ref: ServiceRef, changed: readonly Owned[]): Promise<void> {
    return this.journal.set(ref, this.#bySlot(ref, changed));
  }

  removeResources(ref: ServiceRef, struck: readonly Owned[]): Promise<void> {
    return this.journal.removeResources(ref, this.#bySlot(ref, struck));
  }

  release(
    ref: ServiceRef,
    given: readonly ReleasedResource[],
    remove: (unused: readonly string[]) => Promise<void>,
  ): Promise<boolean> {
    const bySlot = given.map(({ items, resource }) => ({
      items: items.map((item) => this.#slotOf(ref, item)),
      resource,
    }));
    return this.journal.release(ref, bySlot, remove);
  }

  async of(
    ref: ServiceRef,
    slots: SlotMap | undefined = this.#slots.get(formatServiceRef(ref)),
  ): Promise<ReadonlyMap<string, readonly string[]>> {
    const stored = await this.journal.of(ref);
    if (!slots?.field.slots) return stored;
    return new Map([...stored].map(([slot, owned]) => [slots.idOf(slot), owned]));
  }

  services(): Promise<ServiceRef[]> {
    return this.journal.services();
  }

  #bySlot(ref: ServiceRef, all: readonly Owned[]): Owned[] {
    return all.map(({ item, resources }) => ({ item: this.#slotOf(ref, item), resources }));
  }

  #slotOf(ref: ServiceRef, item: string): string {
    return this.#slots.get(formatServiceRef(ref))?.slotOf(item) ?? item;
  }
}
