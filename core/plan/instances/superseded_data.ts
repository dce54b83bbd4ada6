/** Finds the data of a scaled-down replica that returns on another host, and gets a new directory there. */
import type { Clout } from "../../clout/mod.ts";
import { nodesOnEachHost } from "./each_host.ts";
import type { HeldData } from "./held_data.ts";
import type { Instance } from "./instance.ts";
import { partsOfInstanceId } from "./names.ts";

/** Whether the directory and all its users are planned on another host. The data of an `each_host` node waits for its own host. */
export function isSuperseded(
  { directory, host, users }: HeldData,
  clout: Clout,
  planned: readonly Instance[],
): boolean {
  const isElsewhere = (id: string): boolean =>
    planned.some((each) =>
      each.id === id && each.want !== "absent" && each.host !== host && each.restores === undefined
    );
  return users.length > 0 && [directory.id, ...users].every(isElsewhere) &&
    !users.some((id) => nodesOnEachHost(clout).includes(partsOfInstanceId(id).node));
}
