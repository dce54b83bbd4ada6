import type { ServiceState } from "../state/service_state.ts";

/**
 * Whether a host has the data of a directory that the service has used last. A host that was away may have an older copy, and take
 * that away later than the others theirs. Where it is not certain, it is not so.
 */
export function hasNewestData(
  { instances, observed }: Pick<ServiceState, "instances" | "observed">,
  host: string,
  id: string,
): boolean {
  const own = observed.get(host)?.holds?.find(({ directory }) => directory.id === id)?.directory;
  if (own === undefined) return false;
  const isNewer = (other: { readonly id: string; readonly epoch: number }) =>
    other.id === id && other.epoch > own.epoch;
  const isElsewhere = instances.some((each) =>
    each.host !== host && each.id === id && (each.want !== "absent" || isNewer(each))
  );
  return !isElsewhere &&
    ![...observed].some(([other, { removed, holds = [] }]) =>
      other !== host && (removed.some(isNewer) || holds.some((each) => isNewer(each.directory)))
    );
}
