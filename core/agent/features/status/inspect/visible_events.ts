import type { StateEvent } from "../../../../store/mod.ts";
import type { EventType } from "../../../runtime/context/events.ts";

/** The events without a namespace that every context may see. The other such events can name services or packages. */
const hostEventTypes: ReadonlySet<string> = new Set<EventType>([
  "host",
  "host-left",
  "host-dead",
  "host-back",
  "host-joined",
  "host-rebooting",
  "host-lost",
  "host-removed",
]);

/** Whether a context that is limited to `namespaces` may see an event. */
export function isVisibleEvent(
  { namespace, type }: StateEvent,
  namespaces: readonly string[] | undefined,
): boolean {
  if (namespaces === undefined) return true;
  return namespace === undefined ? hostEventTypes.has(type) : namespaces.includes(namespace);
}

/** Removes the reason from the event of a changed or moved instance, because the reason quotes property values. */
export function hideEventValues<Event extends StateEvent>(event: Event): Event {
  const hasValues = (event.type === "changed" || event.type === "moved") &&
    event.item !== undefined;
  return hasValues ? { ...event, message: event.message.split(": ")[0] } : event;
}
