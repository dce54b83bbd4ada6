import type { ServiceRef } from "../../../base/mod.ts";
import { type ServiceSpec, skipDamaged, type Store } from "../../../store/mod.ts";
import type { ServiceState } from "../../services/state/service_state.ts";
import { earlierPinsOf, type RequestPins } from "../../services/state/package_pins.ts";

export interface RetainedRequest {
  readonly generation: number;
  readonly spec: ServiceSpec;
  /** An automatic rollback that has no effect, because another change wrote the next graph. */
  readonly isSupersededRollback: boolean;
}

/** Reads the requests of a service that have not been pruned, oldest first. Adds the known pins to requests that have none. */
export async function readRetainedRequests(
  store: Store,
  state: ServiceState,
): Promise<RetainedRequest[]> {
  const { asked, ineffectiveRequest, ref } = state;
  const recorded = [earlierPinsOf(state).earlierPins];
  const requests: RetainedRequest[] = [];
  const skipped = asked && ineffectiveRequest
    ? [{ first: asked.generation + 1, last: ineffectiveRequest.generation }]
    : [];
  for (const generation of await requestGenerations(store, ref)) {
    const stored = (await store.asked(ref).at(generation))?.spec;
    if (stored === undefined) continue; // pruned since it was listed
    const spec = withPins(stored, recorded.find((each) => each?.generation === generation));
    recorded.push(spec.asked.earlierPins);
    const isSkipped = skipped.some(({ first, last }) => generation >= first && generation <= last);
    // A deletion that was skipped may still have written its graph afterwards.
    requests.push({ generation, spec, isSupersededRollback: isSkipped && !spec.deleting });
    const { basedOn } = spec.asked;
    if (basedOn !== undefined) skipped.push({ first: basedOn + 1, last: generation - 1 });
  }
  return requests.reverse();
}

/** Reads one request with its known pins. Returns `undefined` if the request has been pruned. */
export async function readRequest(
  store: Store,
  state: ServiceState,
  generation: number,
): Promise<ServiceSpec | undefined> {
  const spec = (await store.asked(state.ref).at(generation))?.spec;
  if (spec === undefined) return undefined;
  // An unreadable successor must not prevent a rollback.
  const next = await store.asked(state.ref).at(generation + 1).catch(skipDamaged);
  const { earlierPins } = next?.spec.asked ?? earlierPinsOf(state);
  return earlierPins?.generation === generation ? withPins(spec, earlierPins) : spec;
}

function withPins(spec: ServiceSpec, { substitutes, profiles }: RequestPins = {}): ServiceSpec {
  return { ...spec, ...(substitutes && { substitutes }), ...(profiles && { profiles }) };
}

/** Lists the generations of a service's requests, newest first. */
export async function requestGenerations(store: Store, ref: ServiceRef): Promise<number[]> {
  return [...await store.asked(ref).history()].sort((a, b) => b - a);
}
