import { type JsonObject, sameJson } from "../../../base/mod.ts";
import type { ServiceSnapshot } from "../../services/items/built_item.ts";
import type { HostPlanner } from "../host_plan/host_planner.ts";

/**
 * Caches the attributes that plugins predict from a service's placements. A pass requests them many times, usually with
 * unchanged input.
 */
export class PredictedAttributes {
  readonly #planner: Pick<HostPlanner, "predictAttributes">;
  #last: { readonly from: ServiceSnapshot; readonly found: ServiceSnapshot } | undefined;

  constructor(planner: Pick<HostPlanner, "predictAttributes">) {
    this.#planner = planner;
  }

  /** Returns the snapshot with predicted attributes. Returns the cached object if the input is unchanged. */
  async of(snapshot: ServiceSnapshot): Promise<ServiceSnapshot> {
    if (this.#last && isKnown(snapshot, this.#last)) return this.#last.found;
    // Copy the map, because the caller may modify it.
    const from = { ...snapshot, jobs: snapshot.jobs && new Map(snapshot.jobs) };
    const { snapshot: found } = await this.#planner.predictAttributes(from, {
      settledOf: from.ref,
    });
    this.#last = { from, found };
    return found;
  }

  /** Clears the cache. Call this after any change on the host, because plugins may then predict other values. */
  forget(): void {
    this.#last = undefined;
  }
}

/** Whether a snapshot equals the cached input, apart from the attributes that were predicted from that input. */
function isKnown(
  { attributes, jobs, unwell, ...rest }: ServiceSnapshot,
  { from, found }: { readonly from: ServiceSnapshot; readonly found: ServiceSnapshot },
): boolean {
  const isSame = ([key, value]: [string, unknown]) => from[key as keyof ServiceSnapshot] === value;
  return Object.entries(rest).every(isSame) && sameEntries(attributes, found.attributes) &&
    sameEntries(jobs, from.jobs) &&
    new Set(unwell).symmetricDifference(new Set(from.unwell)).size === 0;
}

function sameEntries(
  one: ReadonlyMap<string, JsonObject> = new Map(),
  other: ReadonlyMap<string, JsonObject> = new Map(),
): boolean {
  return one.size === other.size &&
    [...one].every(([key, value]) => other.has(key) && sameJson(value, other.get(key)));
}
