import type { StateEvent } from "../../../../store/mod.ts";
import type { MembersContext } from "../../../runtime/members/members_context.ts";
import { readNamedServices } from "../../../services/state/read_services.ts";
import type { EventFilter } from "./views.ts";

const eventsDefault = 100;

export async function readEvents(
  context: MembersContext,
  filter: EventFilter,
): Promise<StateEvent[]> {
  const { ref, item, after, limit = eventsDefault } = filter;
  const found = (await context.store.events.read({ ref, item, after, limit }))
    .filter((each) => isWanted(each, filter));
  // A deleted service still has events, so a name without events is probably mistyped.
  if (ref && found.length === 0 && after === undefined) await readNamedServices(context, ref);
  return found;
}

export function isWanted(event: StateEvent, { ref, namespace, item }: EventFilter): boolean {
  if (ref && (event.namespace !== ref.namespace || event.service !== ref.service)) return false;
  if (namespace !== undefined && event.namespace !== namespace) return false;
  return item === undefined || event.item === item;
}
