/** Keeps `host remove` from giving up data that no instance uses now, but to which a scale-up or a deploy would return. */
import { fail, formatServiceRef, listOf, message, suggest } from "../../../../base/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import { listKept } from "../../../services/data/kept_data.ts";
import { readServiceStates } from "../../../services/state/service_state.ts";
import { idleDataOf } from "../../data/deploy/idle_data.ts";
import type { HostView } from "./views.ts";

/** Set-aside data does not count, because it expires anyway, and every drain with data leaves such a copy. */
export async function refuseUnusedData(
  { membership, store }: EngineContext,
  { id, name }: HostView,
): Promise<void> {
  const states = await readServiceStates(store, await store.services(), membership);
  const directories = [
    ...states.flatMap((state) =>
      idleDataOf(state, id).map(({ directory }) =>
        `${directory.id} of "${formatServiceRef(state.ref)}" (kept after a scale-down)`
      )
    ),
    ...(await listKept(store, {})).filter(({ host }) => host === id).map((each) =>
      `${each.directory.id} of "${formatServiceRef(each)}" (kept for a later deploy)`
    ),
  ];
  if (directories.length === 0) return;
  fail("AGENT_HOST_USED", {
    what: `Cannot remove host "${name}" without --confirm`,
    where: { host: id },
    why: `The cluster would give up the data in ${listOf(directories)}`,
    fix: message(
      "If you need the data, copy it from the host first. For the paths, see: ",
      suggest("data list"),
      "\nTo give up the data: ",
      suggest(`host remove ${name} --confirm`),
    ),
  });
}
