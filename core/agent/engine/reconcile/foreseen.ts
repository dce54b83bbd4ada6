import { type JsonObject, sameJson } from "../../../base/mod.ts";
import type { ServiceSnapshot } from "../../services/items/built_item.ts";
import type { HostPlanner } from "../host_plan/host_planner.ts";

/**
 * What follows from the placements of a service, as a pass found it last. The parts of a pass ask for it in turn, and mostly nothing
 * has changed since the one before.
 */
export class Foreseen {
  readonly #planner: Pick<HostPlanner, "foresee">;
  #last: { readonly from: ServiceSnapshot; readonly found: ServiceSnapshot } | undefined;

  constructor(planner: Pick<HostPlanner, "foresee">) {
    this.#planner = planner;
  }

  /** Returns the snapshot with what follows from it: the very one of before, where it would say the same. */
  async of(snapshot: ServiceSnapshot): Promise<ServiceSnapshot> {
    if (this.#last && isKnown(snapshot, this.#last)) return this.#last.found;
    // Whoever gave the maps may change them.
    const from = { ...snapshot, jobs: snapshot.jobs && new Map(snapshot.jobs) };
    const { snapshot: found } = await this.#planner.foresee(from);
    this.#last = { from, found };
    return found;
  }

  /** To be called once anything was done on the host: plugins may see other things there. */
  forget(): void {
    this.#last = undefined;
  }
}

/** Whether a snapshot says what another did, with no more than what was found to follow from that. */
function isKnown(
  { attributes, jobs, unwell, ...rest }: ServiceSnapshot,
  { from, found }: { readonly from: ServiceSnapshot; readonly found: ServiceSnapshot },
): boolean {
  return Object.entries(rest).every(([key, value]) =>
    from[key as keyof ServiceSnapshot] === value
  ) &&
    sameEntries(attributes, found.attributes) &&
    sameEntries(jobs, from.jobs) &&
    (unwell?.size ?? 0) === (from.unwell?.size ?? 0) &&
    [...unwell ?? []].every((each) => from.unwell!.has(each));
}

function sameEntries(
  one: ReadonlyMap<string, JsonObject> = new Map(),
  other: ReadonlyMap<string, JsonObject> = new Map(),
): boolean {
  return one.size === other.size &&
    [...one].every(([key, value]) => other.has(key) && sameJson(value, other.get(key)));
}
