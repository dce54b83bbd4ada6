import type { Problem, WaitReason } from "../../../base/mod.ts";
import type { ItemResponse } from "../../../plugin/mod.ts";
import type { Observation } from "./readiness.ts";

/** Converts a problem to the wait reason of an item that the problem blocks. */
export function reasonOf({ code, what }: Problem): WaitReason {
  return { code, why: what };
}

/** Whether a plugin's failure says nothing about its items, because the host is overloaded or broken. */
export function isUnknown({ code }: Problem): boolean {
  return code === "PLUGIN_CANNOT_CHECK" || code === "PLUGIN_WORKER";
}

/** A pass's findings and decisions for one item. */
export interface ItemRecord {
  /** The item is held until a dependency has its new version. Its downloads and builds run meanwhile. */
  awaitsDependency?: true;
  /** The most recent observation of the item. */
  observation?: Observation;
  /** The most recent response of the item's plugin. */
  answer?: ItemResponse;
  /** The problem that prevents the item from reaching its desired state. */
  problem?: Problem;
  /** Why the item's state could not be checked. */
  unknown?: Problem;
  /** Why the item is left unchanged for the rest of the pass. */
  held?: WaitReason;
  /** Why the item's steps are postponed. */
  waiting?: WaitReason;
  /** Why the item keeps running an older generation, for example until its turn in a rolling update. */
  outdated?: WaitReason;
  /** The background command that is running for the item or for one of its dependencies. */
  busy?: string;
  /** Set if the item is not started because one of its dependencies was stopped. */
  idle?: WaitReason;
  /** Set if the item has failed and has reached its restart limit. */
  givenUp?: WaitReason;
  /** The number of failed health checks, if that number requires a restart. */
  failedChecks?: number;
  /** Set if the instance is up to date and passes its previous health check, but fails the changed check. */
  failsChangedCheck?: boolean;
  /** Set if the updated instance does not listen on the port of a site that worked before the update. */
  closedSite?: Problem;
  /** The number of failed health checks that caused a restart in this pass. */
  restartedAfterChecks?: number;
  /** The item had exited, and is being restarted. */
  isRestarting?: boolean;
  /** This pass has started the item. */
  hasBegun?: boolean;
  /** This pass has written the files of the running item, so a restart does not mean that the item had exited. */
  isRewritten?: boolean;
}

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

  /** Whether any item has one of these fields set. */
  hasAny(...keys: readonly (keyof ItemRecord)[]): boolean {
    return [...this.#records.keys()].some((item) => keys.some((key) => this.has(item, key)));
  }

  /** Returns one field of all records that have it, by item id. */
  all<Key extends keyof ItemRecord>(key: Key): Map<string, NonNullable<ItemRecord[Key]>> {
    const found = new Map<string, NonNullable<ItemRecord[Key]>>();
    for (const [item, { [key]: value }] of this.#records) {
      if (value !== undefined) found.set(item, value!);
    }
    return found;
  }

  clear(key: keyof ItemRecord): void {
    for (const record of this.#records.values()) delete record[key];
  }
}

/** Whether an item is the given instance or one of its relationships. */
export function isPartOf(item: string, instance: string): boolean {
  return item === instance || item.startsWith(`${instance}.`);
}
