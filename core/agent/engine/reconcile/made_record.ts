import { type JsonObject, type Problem, sameJson, toProblem } from "../../../base/mod.ts";
import type { PlacementsSpec } from "../../../store/mod.ts";
import type { BuiltItem } from "../../services/items/built_item.ts";
import type { EngineContext } from "../engine_context.ts";
import { type Made, madeIn } from "../host_plan/former_items.ts";

type Placements = ReturnType<EngineContext["own"]["placements"]>;

/** What is made of a generation, and with which plugins. */
export interface Making {
  readonly pins: Readonly<Record<string, string>>;
  readonly built: readonly BuiltItem[];
  /** What is still being taken away. */
  readonly leaving: readonly Made[];
}

/**
 * What a host was asked to make of one service, on its own disk. It says how to remove an item that no graph has any more. It is
 * written only when it changes.
 */
export class MadeRecord {
  readonly #open: () => Placements;
  /** What the document is known to say. */
  #written: Pick<PlacementsSpec, "pins" | "items"> | undefined;

  constructor(open: () => Placements) {
    this.#open = open;
  }

  read(): Promise<PlacementsSpec | undefined> {
    return this.#open().read();
  }

  /**
   * Adds new items before their first step: a pass may be cut short, and the next graph may not have them. Without `generation` the
   * recorded one stays, as something of it is still to be replaced. Returns the items that could not be added, and why.
   */
  async add(
    generation: number | undefined,
    { pins, built, leaving }: Making,
  ): Promise<ReadonlyMap<string, Problem>> {
    if (lackingIn(this.#written, built).length === 0) return new Map();
    const before = await this.read();
    const lacking = lackingIn(before, built);
    if (lacking.length === 0) return new Map();
    const all = [...madeIn(before), ...leaving, ...lacking.map(asMade)];
    const items = asJson([...new Map(all.map((each) => [each.item.id, each])).values()]);
    const made = { pins: { ...pins, ...before?.pins }, items };
    const newest = Math.max(generation ?? 0, before?.generation ?? 0);
    try {
      await this.#open().write({ ...made, generation: newest });
    } catch (error) {
      this.#written = undefined;
      const found = toProblem(error, "record what is to be made");
      return new Map(lacking.map(({ item }) => [item.id, found]));
    }
    // `replace()` is to write the generation, even where nothing else is news.
    this.#written = newest === generation ? made : undefined;
    return new Map();
  }

  /** Records a generation after its pass. `resting` are directories with data that stay, whether or not the graph has them. */
  async replace(
    generation: number,
    { pins, built, leaving }: Making,
    resting: ReadonlySet<string>,
  ): Promise<void> {
    const items = asJson([...built.map(asMade), ...await this.#atRest(resting, built), ...leaving]);
    const made = { pins, items };
    if (sameJson(this.#written, made)) return;
    if (items.length > 0) {
      const before = this.#written === undefined ? await this.read() : undefined;
      const isThere = before && sameJson({ pins: before.pins, items: before.items }, made);
      if (!isThere) await this.#open().write({ generation, pins, items });
    }
    this.#written = made;
  }

  /** Writes what was read again, without these items. */
  async strike(made: PlacementsSpec, ids: ReadonlySet<string>): Promise<void> {
    this.#written = undefined;
    const items = asJson(madeIn(made).filter(({ item }) => !ids.has(item.id)));
    await this.#open().write({ ...made, items });
  }

  /** Forgets what has nothing on this host any more. Of the rest, the record says how it is taken away. */
  async forgetGone(ledger: ReadonlyMap<string, readonly string[]>): Promise<void> {
    const made = await this.read();
    const all = madeIn(made).map(({ item }) => item.id);
    const gone = all.filter((id) => !ledger.get(id)?.length);
    if (made === undefined || gone.length === all.length) await this.remove();
    else await this.strike(made, new Set(gone));
  }

  async remove(): Promise<void> {
    this.#written = undefined;
    await this.#open().remove();
  }

  /** Returns how directories were made that hold data, and that no instance of the graph stands for now. */
  async #atRest(resting: ReadonlySet<string>, built: readonly BuiltItem[]): Promise<Made[]> {
    const left = new Set([...resting].filter((id) => !built.some(({ item }) => item.id === id)));
    if (left.size === 0) return [];
    return madeIn(this.#written ?? await this.read()).filter(({ item }) => left.has(item.id));
  }
}

function asMade({ item, plugin, needs }: BuiltItem): Made {
  return {
    // What it owns is in the ledger, and what it has found out is not needed to take it away.
    item: { ...item, owned: [], attributes: {} },
    plugin: { name: plugin.manifest.name, digest: plugin.digest },
    needs,
  };
}

function asJson(items: readonly Made[]): JsonObject[] {
  return items as unknown as JsonObject[];
}

function lackingIn(
  written: Pick<PlacementsSpec, "items"> | undefined,
  built: readonly BuiltItem[],
): BuiltItem[] {
  const known = new Set(madeIn(written).map(({ item }) => item.id));
  return built.filter(({ item }) => !known.has(item.id));
}
