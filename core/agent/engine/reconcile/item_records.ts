import type { Problem, WaitReason } from "../../../base/mod.ts";
import type { ItemResponse } from "../../../plugin/mod.ts";
import type { Observation } from "./readiness.ts";

/** Returns a problem as the reason why something else is left alone. */
export function reasonOf({ code, what }: Problem): WaitReason {
  return { code, why: what };
}

/** What a pass knows of one item, and what it does about it. */
export interface ItemRecord {
  /** How it was when it was looked at last. */
  observation?: Observation;
  /** What its plugin answered last. */
  answer?: ItemResponse;
  /** What keeps it from being as it should. */
  problem?: Problem;
  /** Why it is left as it is for the rest of the pass. */
  held?: WaitReason;
  /** What it waits for. */
  waiting?: WaitReason;
  /** Why it serves on as an older generation wants it: its turn in the update has not come. */
  outdated?: WaitReason;
  /** Which command is under way for it, or for what it needs, that the pass does not wait for. */
  busy?: string;
  /** Why it is not started: what it needs was stopped. */
  idle?: WaitReason;
  /** Why it is not started again after a failure. */
  givenUp?: WaitReason;
  /** How often its health check has failed: as often as its policy allows, so it is to be restarted. */
  unwell?: number;
  /** The same, once this pass has restarted it. */
  cured?: number;
  /** It had ended, and is started for that reason. */
  isRestarting?: boolean;
  /** This pass has started it. */
  hasBegun?: boolean;
  /** It differed from what it was left as. */
  isRepaired?: boolean;
}

/** The records of a pass, one for each item. */
export class ItemRecords {
  readonly #records = new Map<string, ItemRecord>();

  of(item: string): ItemRecord {
    let record = this.#records.get(item);
    if (record === undefined) this.#records.set(item, record = {});
    return record;
  }

  has(item: string, key: keyof ItemRecord): boolean {
    return (this.#records.get(item)?.[key] ?? false) !== false;
  }

  /** Whether one of these things is known of any item. */
  hasAny(...keys: readonly (keyof ItemRecord)[]): boolean {
    return [...this.#records.keys()].some((item) => keys.some((key) => this.has(item, key)));
  }

  /** Returns one thing that is known of items, by item. */
  all<Key extends keyof ItemRecord>(key: Key): Map<string, NonNullable<ItemRecord[Key]>> {
    const found = new Map<string, NonNullable<ItemRecord[Key]>>();
    for (const [item, { [key]: value }] of this.#records) {
      if (value !== undefined) found.set(item, value!);
    }
    return found;
  }

  /** Forgets one thing of all items. */
  clear(key: keyof ItemRecord): void {
    for (const record of this.#records.values()) delete record[key];
  }
}
