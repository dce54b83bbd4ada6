import type { StateEvent } from "../../../../store/mod.ts";

/** After one of these, an instance is about to start; the last ones are of its whole service. */
const ownBegins = ["starting", "restarted", "moved", "changed"];
const serviceBegins = ["deployed", "changed", "failed-over", "rolled-back"];

/** Returns how long the last start of an instance took, by the events of its service; nothing where they do not tell. */
export function lastStartMs(events: readonly StateEvent[], instance: string): number | undefined {
  const known = events.filter(({ item, type }) =>
    item === instance || item === undefined && serviceBegins.includes(type)
  );
  for (let at = known.length - 1; at > 0; at--) {
    if (known[at].item !== instance || known[at].type !== "ready") continue;
    const begin = known[at - 1];
    if (begin.item === undefined || ownBegins.includes(begin.type)) {
      return Math.max(0, Date.parse(known[at].at) - Date.parse(begin.at));
    }
  }
  return undefined;
}
