import type { Json, JsonObject } from "../../base/mod.ts";
import type { StateEvent } from "../schemas/logs.ts";

/** Parses one line of an event log. Returns `undefined` if the line is truncated or invalid. */
export function parseEvent(line: string): StateEvent | undefined {
  try {
    const json = JSON.parse(line) as Json as JsonObject | null;
    const isWhole = json && ["id", "at", "host", "type", "message"]
      .every((name) => typeof json[name] === "string");
    return isWhole ? json as unknown as StateEvent : undefined;
  } catch {
    return undefined; // The line was truncated by a crash.
  }
}

/** Merges events by time, preserving the order of each host's events. */
export function mergeByTime(events: readonly StateEvent[]): StateEvent[] {
  const listed = new Map<string, string>();
  const keyed = events.map((event) => {
    const before = listed.get(event.host) ?? "";
    const at = event.at > before ? event.at : before;
    listed.set(event.host, at);
    return { at, event };
  });
  keyed.sort((a, b) => a.at < b.at ? -1 : a.at > b.at ? 1 : 0);
  return keyed.map(({ event }) => event);
}
