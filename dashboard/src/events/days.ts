import type { EventSummaryView } from "../api/types.ts";
import { formatDay } from "../format/times.ts";

/** The events of one day. `name` is empty for today. */
export interface Day {
  readonly name: string;
  readonly stories: readonly EventSummaryView[];
}

/** Groups events, newest first, by day, because each event shows only its time of day. */
export function groupByDay(stories: readonly EventSummaryView[], nowMs: number): readonly Day[] {
  const days = Map.groupBy(stories, ({ at }) => formatDay(at, nowMs));
  return [...days].map(([name, group]) => ({ name: name === "today" ? "" : name, stories: group }));
}
