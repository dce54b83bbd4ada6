import type { StateEvent } from "../../../../store/mod.ts";
import { withoutCounts } from "../../../runtime/context/fold_lines.ts";
import type { EventType } from "../../../runtime/context/events.ts";
import type { MergedEvent } from "./views.ts";

/**
 * Merges duplicate events into their last occurrence, with a count and the time of the first. Omits instance events of
 * other requests than `request`, because they do not describe the current instances.
 */
export function mergeDuplicateEvents(
  events: readonly StateEvent[],
  request: number | undefined,
  eventsMax: number,
): readonly MergedEvent[] {
  const merged = new Map<string, MergedEvent>();
  for (const event of events) {
    if ((event.type as EventType) === "deleted") merged.clear(); // later events belong to a new service with the same name
    const of = event.data?.request;
    if (of !== undefined && request !== undefined && of !== request) continue;
    const { type, item, message, data } = event;
    const key = JSON.stringify([type, item, data?.generation, withoutCounts(message)]);
    const before = merged.get(key);
    merged.delete(key); // moves the key to the end of the map
    merged.set(
      key,
      before
        ? { ...event, times: (before.times ?? 1) + 1, firstAt: before.firstAt ?? before.at }
        : event,
    );
  }
  return [...merged.values()].slice(-eventsMax);
}
