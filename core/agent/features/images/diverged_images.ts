/** Detects instances that run their host's own build instead of the stored image, for example after a failed load. */
import { partsOfInstanceId } from "../../../plan/mod.ts";
import type { ImageIndexSpec, ObservedItem } from "../../../store/mod.ts";
import type { ServiceState } from "../../services/state/service_state.ts";

/** Returns the status of an instance if the instance runs in its current revision. */
export function currentStatus(
  { graph, observed }: ServiceState,
  host: string,
  item: string,
): ObservedItem | undefined {
  const status = observed.get(host);
  if (status === undefined || status.acted !== graph?.generation) return undefined;
  return status.items.find(({ busy, id, outdated, phase }) =>
    id === item && ["ready", "degraded"].includes(phase) && !outdated && !busy
  );
}

/** Returns the ids of the diverged instances. Hosts with a lease are skipped, because their image is not published yet. */
export function divergedInstances(
  state: ServiceState,
  { images, leases }: ImageIndexSpec,
): string[] {
  const request = state.graph?.spec.serviceGeneration;
  return state.instances.filter(({ host, id, want }) => {
    if (want !== "running" || state.away.has(host)) return false;
    const { node } = partsOfInstanceId(id);
    const running = currentStatus(state, host, id)?.attributes.image_id;
    // Only the entries of a registry's images list instances.
    const builds = images.filter((each) => each.node === node && each.instances === undefined);
    return running !== undefined && !builds.some((each) => each.id === running) &&
      builds.some(({ requests }) => requests.some((each) => each === request)) &&
      !leases.some((each) => each.host === host && each.node === node);
  }).map(({ id }) => id);
}
