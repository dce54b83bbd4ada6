import { type JsonObject, type Problem, sameJson, SlotMap, toProblem } from "../../../base/mod.ts";
import type { PlacementsSpec } from "../../../store/mod.ts";
import type { BuiltItem } from "../../services/items/built_item.ts";
import type { EngineContext } from "../engine_context.ts";
import { type AppliedItem, appliedItems } from "../host_plan/applied_items.ts";

type Placements = ReturnType<EngineContext["own"]["placements"]>;

/** The items and pinned plugins that a pass applies. */
export interface AppliedItems {
  readonly pins: Readonly<Record<string, string>>;
  readonly built: readonly BuiltItem[];
  /** Orphaned items that are still being removed. */
  readonly leaving: readonly AppliedItem[];
}

/**
 * The last-applied record of a service, on the host's local disk. It holds the information needed to remove an item
 * that is not in the graph any more. The file is written only if its content changes.
 */
export class LastAppliedRecord {
  readonly #open: () => Placements;
  /** The cached content of the file. */
  #written: Pick<PlacementsSpec, "pins" | "items"> | undefined;
  #slots = new SlotMap();

  constructor(open: () => Placements) {
    this.#open = open;
  }

  /** Sets the mapping that the ids in later calls belong to. */
  useSlots(slots: SlotMap): void {
    this.#slots = slots;
    this.#written = undefined;
  }

  async read(): Promise<PlacementsSpec | undefined> {
    const stored = await this.#open().read();
    const rename = this.#slots.renamingFrom(new SlotMap(stored?.slots));
    if (stored === undefined || rename === undefined) return stored;
    const items = appliedItems(stored).map((each) => ({
      ...each,
      item: { ...each.item, id: rename(each.item.id) },
      needs: each.needs.map(rename),
    }));
    return { ...stored, items: asJson(items) };
  }

  async items(): Promise<readonly AppliedItem[]> {
    return appliedItems(this.#written ?? await this.read());
  }

  async #write({ slots: _, ...applied }: PlacementsSpec): Promise<void> {
    await this.#open().write({ ...applied, ...this.#slots.field });
  }

  /**
   * Records new items before their first step, because the pass may be interrupted and the next graph may omit them.
   * Keeps the recorded generation if `generation` is `undefined`. Returns a problem for each item that was not
   * recorded.
   */
  async add(
    generation: number | undefined,
    { pins, built, leaving }: AppliedItems,
  ): Promise<ReadonlyMap<string, Problem>> {
    if (unrecordedIn(this.#written, built).length === 0) return new Map();
    const before = await this.read();
    const unrecorded = unrecordedIn(before, built);
    if (unrecorded.length === 0) return new Map();
    const all = [...appliedItems(before), ...leaving, ...unrecorded.map(toAppliedItem)];
    const items = asJson([...new Map(all.map((each) => [each.item.id, each])).values()]);
    const applied = { pins: { ...pins, ...before?.pins }, items };
    const newest = Math.max(generation ?? 0, before?.generation ?? 0);
    try {
      await this.#write({ ...applied, generation: newest });
    } catch (error) {
      this.#written = undefined;
      const found = toProblem(error, "record the new instances on this host's disk");
      return new Map(unrecorded.map(({ item }) => [item.id, found]));
    }
    // If the generation was not recorded, clear the cache so that `replace()` does not skip its write.
    this.#written = newest === generation ? applied : undefined;
    return new Map();
  }

  /** Records items before the downloads of their move, so that the downloads can be removed if the move is cancelled. */
  async addArriving(
    move: string,
    pins: AppliedItems["pins"],
    built: readonly BuiltItem[],
  ): Promise<void> {
    const known = new Map((await this.items()).map((each) => [each.item.id, each]));
    if (built.every(({ item }) => known.get(item.id)?.arrives === move)) return;
    for (const each of built) {
      known.set(each.item.id, { ...toAppliedItem(each), leaves: true, arrives: move });
    }
    const before = await this.read();
    this.#written = undefined;
    await this.#write({
      generation: before?.generation ?? 0,
      pins: { ...pins, ...before?.pins },
      items: asJson([...known.values()]),
    });
  }

  /**
   * Records a generation after its pass. `resting` lists data directories that are kept even if the graph omits them.
   */
  async replace(
    generation: number,
    { pins, built, leaving }: AppliedItems,
    resting: ReadonlySet<string>,
  ): Promise<void> {
    const items = asJson([
      ...built.map(toAppliedItem),
      ...await this.#atRest(resting, built),
      ...leaving,
    ]);
    const applied = { pins, items };
    if (sameJson(this.#written, applied)) return;
    if (items.length > 0) {
      const before = this.#written === undefined ? await this.read() : undefined;
      const isUnchanged = before && sameJson({ pins: before.pins, items: before.items }, applied);
      if (!isUnchanged) await this.#write({ generation, pins, items });
    }
    this.#written = applied;
  }

  /** Rewrites the record without the given items. */
  async removeItems(applied: PlacementsSpec, ids: ReadonlySet<string>): Promise<void> {
    this.#written = undefined;
    const items = asJson(appliedItems(applied).filter(({ item }) => !ids.has(item.id)));
    await this.#write({ ...applied, items });
  }

  /** Removes the items that own no resources on this host. The other entries are still needed for their removal. */
  async forgetGone(ledger: ReadonlyMap<string, readonly string[]>): Promise<void> {
    const applied = await this.read();
    const all = appliedItems(applied).map(({ item }) => item.id);
    const gone = all.filter((id) => !ledger.get(id)?.length);
    if (applied === undefined || gone.length === all.length) await this.remove();
    else await this.removeItems(applied, new Set(gone));
  }

  async remove(): Promise<void> {
    this.#written = undefined;
    await this.#open().remove();
  }

  /** Returns the entries of retained data directories that have no instance in the graph. */
  async #atRest(resting: ReadonlySet<string>, built: readonly BuiltItem[]): Promise<AppliedItem[]> {
    const left = new Set([...resting].filter((id) => !built.some(({ item }) => item.id === id)));
    if (left.size === 0) return [];
    return (await this.items()).filter(({ item }) => left.has(item.id));
  }
}

function toAppliedItem({ item, plugin, needs }: BuiltItem): AppliedItem {
  return {
    // The ledger lists the owned resources, and removal does not need the attributes.
    item: { ...item, owned: [], attributes: {} },
    plugin: { name: plugin.manifest.name, digest: plugin.digest },
    needs,
  };
}

function asJson(items: readonly AppliedItem[]): JsonObject[] {
  return items as unknown as JsonObject[];
}

function unrecordedIn(
  written: Pick<PlacementsSpec, "items"> | undefined,
  built: readonly BuiltItem[],
): BuiltItem[] {
  const known = new Set(appliedItems(written).map(({ item }) => item.id));
  return built.filter(({ item }) => !known.has(item.id));
}
