/**
 * The versions of the substituting templates and registered profiles to which a request is pinned. Older versions stored no pins,
 * so the pins of such a request are taken from its graph, and the next request records them before the graph is replaced. A graph
 * shows the version of a profile only if the graph uses a file of that profile.
 */
import { sameJson } from "../../../base/mod.ts";
import type { AskedSpec, PackagePins, ServiceSpec } from "../../../store/mod.ts";
import { profilesWithFilesIn } from "../packages/profile_files.ts";
import { pinnedRefs, pinsOf } from "../packages/pins.ts";
import { substitutesIn } from "../packages/substitutes.ts";
import type { ServiceState } from "./service_state.ts";

type State = Pick<ServiceState, "asked" | "graph">;

export type RequestPins = Pick<ServiceSpec, "substitutes" | "profiles">;

/** Returns the newest request of a service, with pins if the request is deployed. */
export function pinnedRequest(state: State): ServiceSpec | undefined {
  const pins = unrecordedPins(state);
  return pins ? { ...state.asked!.spec, ...pins } : state.asked?.spec;
}

/** Returns the record that the next request keeps of the newest request's pins, if only the graph has them. */
export function earlierPinsOf(state: State): Pick<AskedSpec, "earlierPins"> {
  const pins = unrecordedPins(state);
  return pins ? { earlierPins: { generation: state.asked!.generation, ...pins } } : {};
}

function unrecordedPins({ asked, graph }: State): RequestPins | undefined {
  if (!asked || graph?.spec.serviceGeneration !== asked.generation) return undefined;
  const { clout, profiles: builtIn = {} } = graph.spec;
  const substitutes = asked.spec.substitutes ? [] : substitutesIn(clout).map(({ ref }) => ref);
  const profiles = asked.spec.profiles
    ? []
    : profilesWithFilesIn(clout).map(({ ref }) => ref).filter(({ name }) => !(name in builtIn));
  if (substitutes.length + profiles.length === 0) return undefined;
  return {
    ...(substitutes.length > 0 && { substitutes: pinsOf(substitutes) }),
    ...(profiles.length > 0 && { profiles: pinsOf(profiles) }),
  };
}

export function hasSamePins(a: RequestPins = {}, b: RequestPins = {}): boolean {
  return sameJson(a.substitutes ?? {}, b.substitutes ?? {}) &&
    sameJson(a.profiles ?? {}, b.profiles ?? {});
}

/** Omits the profiles that `other` does not pin in any namespace, because an older request may lack their versions. */
export function commonProfilePins(pins: PackagePins = {}, other: PackagePins = {}): PackagePins {
  const names = new Set(pinnedRefs("profile", other).map(({ name }) => name));
  return pinsOf(pinnedRefs("profile", pins).filter(({ name }) => names.has(name)));
}
