import { compareStrings, formatServiceRef } from "../../../../base/mod.ts";
import type { HeldDirectorySpec } from "../../../../store/mod.ts";
import type { SetAsideDirectory } from "../../../services/data/set_aside.ts";
import { isOnShare } from "../directories/volume_hosts.ts";
import { usersOfData } from "../restore/restore_data.ts";
import {
  isDirectory,
  isRemoved,
  observedItem,
  type ServiceState,
} from "../../../services/state/service_state.ts";
import type { DataView } from "./requests.ts";
import type { KeptDirectory } from "../../../services/data/kept_data.ts";

const order = { used: 0, rest: 1, kept: 2, left: 3, aside: 4, purging: 5 } as const;

/** Returns the directories of services and the set-aside copies, sorted for `data list`. */
export function viewData(
  states: readonly ServiceState[],
  copies: readonly SetAsideDirectory[],
  kept: readonly KeptDirectory[] = [],
): DataView[] {
  const used = states.flatMap(directoriesOf);
  const unused = kept.map(viewKept).filter(({ host, path, ref }) =>
    !used.some((each) =>
      each.host === host && each.path === path &&
      formatServiceRef(each.ref) === formatServiceRef(ref)
    )
  );
  return [...used, ...unused, ...copies.map(viewCopy)].sort((a, b) =>
    compareStrings(formatServiceRef(a.ref), formatServiceRef(b.ref)) ||
    compareStrings(a.directory, b.directory) || order[a.state] - order[b.state] ||
    compareStrings(a.host, b.host)
  );
}

export function viewKept(
  { copy, directory, host, isLost, namespace, path, service }: KeptDirectory,
): DataView {
  return {
    ref: { namespace, service },
    directory: directory.id,
    host,
    path,
    state: "kept",
    usedBy: [],
    copy,
    ...(isLost && { isLost }),
  };
}

export function viewCopy(copy: SetAsideDirectory): DataView {
  const { namespace, service, item, host, path, aside, at, ageHours, until, sizeBytes, unmounted } =
    copy;
  return {
    ref: { namespace, service },
    directory: item,
    host,
    // Data without an expiry date has not been renamed yet.
    path: until === undefined ? path : aside,
    state: copy.purging ? "purging" : until === undefined ? "left" : "aside",
    usedBy: [],
    copy: copy.copy,
    at,
    ...(ageHours !== undefined && { ageHours }),
    ...(until !== undefined && { until }),
    ...(sizeBytes !== undefined && { sizeBytes }),
    ...(unmounted !== undefined && { unmounted }),
  };
}

/** Returns the directories that a service uses, and those that it has left on hosts that are down. */
function directoriesOf(state: ServiceState): DataView[] {
  const { ref, graph, instances, away } = state;
  if (graph === undefined) return [];
  const { clout } = graph.spec;
  const used = instances.flatMap((each): DataView[] => {
    const isLeft = each.want === "absent" && away.has(each.host) && !isRemoved(state, each) &&
      !isOnShare(state, each);
    if (!isDirectory(state, each) || (each.want === "absent" && !isLeft)) return [];
    const reported = state.observed.get(each.host)?.items.find(({ id }) => id === each.id) ??
      (isLeft ? undefined : observedItem(state, each.id));
    // A host that went down after the service changed has published only its directory records.
    const held = state.observed.get(each.host)?.holds?.find(({ directory }) =>
      directory.id === each.id
    );
    const path = reported?.attributes.path ?? held?.path;
    return [{
      ref,
      directory: each.id,
      host: each.host,
      ...(typeof path === "string" && { path }),
      state: isLeft ? "left" : "used",
      usedBy: isLeft ? [] : usersOfData(clout, instances, each).map(({ id }) => id),
      ...absenceOf(state, each.host, held),
    }];
  });
  return [...used, ...unusedDirectories(state, used)];
}

/** Returns whether a directory or its disk is missing. The state of the disk is unknown while the host is down. */
function absenceOf(
  { away }: ServiceState,
  host: string,
  held: HeldDirectorySpec | undefined,
): Pick<DataView, "isLost" | "unmounted"> {
  if (held?.unmounted !== undefined) return away.has(host) ? {} : { unmounted: held.unmounted };
  return held?.isLost ? { isLost: true } : {};
}

/** Returns the directories that hosts keep in place although no instance uses them. */
function unusedDirectories(state: ServiceState, used: readonly DataView[]): DataView[] {
  const { ref, observed, away } = state;
  const holds = [...observed].flatMap(([host, { holds = [] }]) =>
    holds.map((each) => ({ ...each, host }))
  );
  return holds.flatMap((held): DataView[] => {
    const { directory: { id, epoch }, users, path, host } = held;
    if (used.some((each) => each.directory === id && each.host === host)) return [];
    const isSuperseded = holds.some((other) =>
      other.directory.id === id && other.directory.epoch > epoch
    );
    // A live host is about to set its superseded directory aside.
    if (isSuperseded && !away.has(host)) return [];
    const use = isSuperseded
      ? { state: "left" as const, usedBy: [] }
      : { state: "rest" as const, usedBy: users };
    return [{ ref, directory: id, host, path, ...use, ...absenceOf(state, host, held) }];
  });
}
