import type { ServiceRef } from "../../../base/mod.ts";
import type { ServiceSpec, Store } from "../../../store/mod.ts";
import type { ServiceState } from "../../services/state/service_state.ts";

export interface RetainedRequest {
  readonly generation: number;
  readonly spec: ServiceSpec;
  /** An automatic rollback that has no effect, because another change wrote the next graph. */
  readonly isSupersededRollback: boolean;
}

/** Reads the requests of a service that have not been pruned, oldest first. */
export async function readRetainedRequests(
  store: Store,
  { asked, ineffectiveRequest, ref }: ServiceState,
): Promise<RetainedRequest[]> {
  const requests: RetainedRequest[] = [];
  const skipped = asked && ineffectiveRequest
    ? [{ first: asked.generation + 1, last: ineffectiveRequest.generation }]
    : [];
  for (const generation of await requestGenerations(store, ref)) {
    const spec = (await store.asked(ref).at(generation))?.spec;
    if (spec === undefined) continue; // pruned since it was listed
    const isSkipped = skipped.some(({ first, last }) => generation >= first && generation <= last);
    // A deletion that was skipped may still have written its graph afterwards.
    requests.push({ generation, spec, isSupersededRollback: isSkipped && !spec.deleting });
    const { basedOn } = spec.asked;
    if (basedOn !== undefined) skipped.push({ first: basedOn + 1, last: generation - 1 });
  }
  return requests.reverse();
}

/** Lists the generations of a service's requests, newest first. */
export async function requestGenerations(store: Store, ref: ServiceRef): Promise<number[]> {
  return [...await store.asked(ref).history()].sort((a, b) => b - a);
}
