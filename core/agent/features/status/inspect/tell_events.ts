import type { StateEvent } from "../../../../store/mod.ts";
import { withoutCounts } from "../../../runtime/context/fold_lines.ts";
import type { EventType } from "../../../runtime/context/happenings.ts";
import type { ToldEvent } from "./views.ts";

/**
 * Returns the last different events, each once and where it was last, with how often it was there and since when. How instances
 * were in an earlier request than the one that is made true is left out: it says nothing of them as they are.
 */
export function tellEvents(
  events: readonly StateEvent[],
  request: number | undefined,
  eventsMax: number,
): readonly ToldEvent[] {
  const told = new Map<string, ToldEvent>();
  for (const event of events) {
    if ((event.type as EventType) === "deleted") told.clear(); // what follows is of another service of that name
    const of = event.data?.request;
    if (of !== undefined && request !== undefined && of !== request) continue;
    const { type, item, message, data } = event;
    const key = JSON.stringify([type, item, data?.generation, withoutCounts(message)]);
    const before = told.get(key);
    told.delete(key); // so that it comes after those that were there since
    told.set(
      key,
      before
        ? { ...event, times: (before.times ?? 1) + 1, firstAt: before.firstAt ?? before.at }
        : event,
    );
  }
  return [...told.values()].slice(-eventsMax);
}
