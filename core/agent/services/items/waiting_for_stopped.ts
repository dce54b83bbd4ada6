import type { WaitReason } from "../../../base/mod.ts";
import { formatRequester, type Instance, stoppedBy } from "../../../plan/mod.ts";
import type { BuiltItem } from "./built_item.ts";

/** Returns a wait reason for each instance that should run but depends on a stopped instance. */
export function waitingForStopped(
  items: readonly Pick<BuiltItem, "item" | "needs">[],
  instances: readonly Instance[],
): ReadonlyMap<string, WaitReason> {
  const stopped = new Map(instances.flatMap((each) => {
    const by = stoppedBy(each);
    return by ? [[each.id, by] as const] : [];
  }));
  const waiting = new Map<string, WaitReason>();
  for (const { item: { id, want, kind }, needs } of items) {
    const need = needs.find((each) => stopped.has(each));
    if (need === undefined || want !== "running" || kind !== "instance") continue;
    const by = stopped.get(need)!;
    // A stop without a named requester is temporary: the instance's data is being copied.
    const isBrief = by.hold !== undefined || by.by === "";
    const why = isBrief ? "is temporarily stopped" : `was stopped${formatRequester(by)}`;
    waiting.set(id, { code: "WAIT_STOPPED", why: `it waits for ${need}, which ${why}` });
  }
  return waiting;
}
