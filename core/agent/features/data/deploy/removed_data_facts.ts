/** The removed data that the new directories of a service cannot get back, as facts for the impact. */
import { formatServiceRef } from "../../../../base/mod.ts";
import type { DirectoryFact } from "../../../../plan/mod.ts";
import type { Store } from "../../../../store/mod.ts";
import type { AssessedChange } from "../../../engine/deploy_hooks.ts";
import { heldData } from "../../../services/data/held_data.ts";
import { listKept } from "../../../services/data/kept_data.ts";
import { readRemovedData, type RemovedData } from "../../../services/data/removed_data.ts";
import { pathsOfOtherServices } from "./data_owners.ts";
import type { DataFacts, PlacedDirectory } from "./directory_facts.ts";

export async function removedDataFacts(
  store: Store,
  change: AssessedChange,
  planned: readonly PlacedDirectory[],
): Promise<DataFacts> {
  const { state } = change;
  const existing = new Set([
    ...state.instances.flatMap(({ id, want }) => want === "absent" ? [] : id),
    ...heldData(state).flatMap(({ directory, host }) => state.away.has(host) ? [] : directory.id),
  ]);
  const added = new Map(
    planned.filter(({ id, mayHoldData }) => mayHoldData && !existing.has(id))
      .map((each) => [each.id, each]),
  );
  const directories: DirectoryFact[] = [];
  for (const removed of await readRemovedData(store, state, ({ id }) => added.has(id))) {
    const { directory: { id, index, vertex }, host, key } = removed;
    const next = added.get(id)!;
    const obstacle = await obstacleTo(store, change, removed, next);
    const why = removed.loss ?? obstacle?.why;
    if (why === undefined) continue;
    const confirm = "To start without the data, repeat the command with --confirm";
    directories.push({
      ...{ id, index, vertex, host, data: [`removed ${key}`] },
      users: next.users.map(({ program }) => ({ program })),
      loss: {
        what: `${id} of "${formatServiceRef(state.ref)}" would start without its earlier data`,
        why,
        fix: obstacle
          ? `To use the data, ${obstacle.fix}\n${confirm}. The data stays set aside`
          : `${confirm}. You can then restore a backup`,
      },
    });
  }
  return { before: { directories } };
}

/** Returns the reason why a planned directory would not get a copy that still exists. */
async function obstacleTo(
  store: Store,
  { state }: AssessedChange,
  { copy, host }: RemovedData,
  next: PlacedDirectory,
): Promise<{ readonly why: string; readonly fix: string } | undefined> {
  if (copy === undefined) return undefined;
  const location = `The data is set aside in "${copy.aside}" on host "${host}"`;
  if (next.host !== host) {
    return {
      why: `${location}, but the directory would be on host "${next.host}"`,
      fix: `let the placement choose host "${host}"`,
    };
  }
  if (typeof next.place !== "string") return undefined;
  const path = next.place.replace(/(.)\/$/, "$1");
  const used = [
    ...state.observed.get(host)?.holds?.map((each) => ({ ...each, host })) ?? [],
    ...await listKept(store, state.ref),
    ...await pathsOfOtherServices(store, state.ref, [path]),
  ].some((each) => each.host === host && `${each.path}/`.startsWith(`${path}/`));
  if (!used) return undefined;
  return {
    why: `${location}, but another directory now uses "${path}"`,
    fix: "first remove the other directory, or give that directory another path",
  };
}
