/** Renames the set-aside data of removed nodes back into place if the graph has these nodes again. See `removed_data.ts`. */
import {
  formatServiceRef,
  message,
  type Problem,
  problem,
  suggest,
  toProblem,
} from "../../../../base/mod.ts";
import { type Instance, mayHoldData } from "../../../../plan/mod.ts";
import { removalsOf, returnKey } from "../../../services/data/removed_data.ts";
import type { ServiceSnapshot } from "../../../services/items/built_item.ts";
import type { ServiceState } from "../../../services/state/service_state.ts";
import { pathOf } from "../directories/copy_of.ts";
import type { DataContext } from "../directories/data_context.ts";
import type { DirectoryTracker } from "../directories/directory_tracker.ts";
import { LocalDirectories } from "../directories/local_directories.ts";
import { Restore, sourceOf, usersOfData } from "./restore_data.ts";

/** Returns problems by instance id. They keep the programs from starting with an empty directory. */
export async function returnRemovedData(
  context: DataContext,
  state: ServiceState,
  readSnapshot: () => Promise<ServiceSnapshot>,
  tracker: DirectoryTracker,
): Promise<ReadonlyMap<string, Problem>> {
  const problems = new Map<string, Problem>();
  const returning = removalsOf(state).flatMap(({ directory: { id, vertex }, host, key }) => {
    const node = state.graph!.spec.clout.vertexes.get(vertex);
    if (host !== context.host || !node || !mayHoldData(node) || tracker.records.of(id)) return [];
    // With `restores`, a user has chosen other data.
    return state.instances.filter((each) =>
      each.id === id && each.host === host && each.want !== "absent" && each.restores === undefined
    ).map((instance) => ({ instance, key }));
  });
  if (returning.length === 0) return problems;
  const snapshot = await readSnapshot();
  const ordered = returning
    .map((each) => ({
      ...each,
      path: pathOf(snapshot, each.instance.id, context.options.paths.data),
    }))
    // Parents come first, because the copy of a nested directory is inside its parent's copy.
    .sort((a, b) => a.path.length - b.path.length);
  for (const { instance, key, path } of ordered) {
    const copy = (await context.setAsideStore.list())
      .find(({ purging, removal }) => removal === key && !purging);
    // Other files at the path are never replaced. The plan and `why` report the unused copy.
    if (!copy || (await new LocalDirectories(context).inspect(path)).hadFiles) continue;
    try {
      await new Restore(context, snapshot, instance, copy).fillEmpty(path, sourceOf(copy));
      await tracker.accept(instance, path, returnKey(key));
    } catch (error) {
      const found = notReturned(context, state, instance, toProblem(error, "restore the data"));
      const users = usersOfData(snapshot.clout, snapshot.instances, instance);
      for (const each of [instance, ...users]) problems.set(each.id, found);
    }
  }
  return problems;
}

function notReturned(
  { options }: DataContext,
  { ref }: ServiceState,
  { id }: Instance,
  { what, why }: Problem,
): Problem {
  return problem("AGENT_DATA_MISSING", {
    what: `The set-aside data of ${id} cannot be put back`,
    where: { host: options.hostName, subject: id },
    why: why ?? what,
    fix: message(
      "Mount the disk that has the data, and keep the directory on that disk: the agent tries again automatically\n",
      "To start without the data: ",
      suggest(`data restore ${formatServiceRef(ref)} ${id} --empty`),
    ),
  });
}
