/** Adapts a stored status to the graph and the boot that its reader knows, so that no reader needs its own check. */
import { type InstancePhase, SlotMap } from "../../../base/mod.ts";
import type { ObservedItem, ObservedSpec } from "../../../store/mod.ts";

export const runningPhases: ReadonlySet<InstancePhase> = new Set(["starting", "ready", "degraded"]);

/** Returns the instance id in an entry of `ObservedSpec.ending`. */
export function instanceOfDrainEntry(ending: string): string {
  return ending.slice(0, ending.lastIndexOf("@"));
}

/** Gives each item the id that its slot has in the reader's graph. */
export function withCurrentIds(status: ObservedSpec, current: SlotMap): ObservedSpec {
  const { slots, items, ending, ...rest } = status;
  const rename = current.renamingFrom(new SlotMap(slots));
  if (rename === undefined) return status;
  const renameEntry = (entry: string): string => {
    const id = instanceOfDrainEntry(entry);
    return rename(id) + entry.slice(id.length);
  };
  return {
    ...rest,
    ...current.field,
    items: items.map((each) => ({ ...each, id: rename(each.id) })),
    ...(ending && { ending: ending.map(renameEntry) }),
  };
}

/** Whether the boot in a status has ended. An unknown boot counts as current. */
export function isEarlierBoot(reported: string | undefined, current: string | undefined): boolean {
  return reported !== undefined && current !== undefined && reported !== current;
}

/**
 * Reports the items that ran in an earlier boot as "starting", which opens neither a start gate nor a stop gate. The result
 * of a job outlasts a reboot.
 */
export function withoutEarlierBoot(
  status: ObservedSpec,
  boot: string | undefined,
  isJob: (id: string) => boolean,
): ObservedSpec {
  if (!isEarlierBoot(status.boot, boot)) return status;
  const items = status.items.map((item): ObservedItem => {
    if (item.boot === boot || isJob(item.id)) return item;
    const { serves: _, ...rest } = item;
    if (!runningPhases.has(item.phase)) return rest;
    const why = "its host has rebooted, and has not reported the instance since";
    return {
      ...rest,
      phase: "starting",
      phaseBeforeBoot: item.phase,
      code: "WAIT_READY",
      why,
      fix: undefined,
    };
  });
  return { ...status, items };
}
