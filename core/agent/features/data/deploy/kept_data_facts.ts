/** The kept data to which the new directories of a service should return, as facts for the impact. */
import { formatServiceRef } from "../../../../base/mod.ts";
import type { DirectoryFact } from "../../../../plan/mod.ts";
import type { Store } from "../../../../store/mod.ts";
import type { AssessedChange } from "../../../engine/deploy_hooks.ts";
import { heldData } from "../../../services/data/held_data.ts";
import {
  type KeptDirectory,
  listKept,
  newestUnused,
  writtenNodes,
} from "../../../services/data/kept_data.ts";
import type { DataFacts, PlacedDirectory } from "./directory_facts.ts";

export async function keptDataFacts(
  store: Store,
  { after, state }: AssessedChange,
  planned: readonly PlacedDirectory[],
): Promise<DataFacts> {
  const existing = new Set(state.instances.flatMap(({ id, want }) => want === "absent" ? [] : id));
  const added = planned.filter(({ id, mayHoldData }) => mayHoldData && !existing.has(id));
  if (after === undefined || added.length === 0) return {};
  const { vertexes } = after.clout;
  const returning = newestUnused(state, after.clout, await listKept(store, state.ref));
  // In a running service, the data of a removed node was part of an earlier impact.
  const records = existing.size === 0 ? await listKept(store, state.ref, { withEmpty: true }) : [];
  const orphans = records.filter((each) => !each.isEmpty && !vertexes.has(each.directory.vertex));
  const written = writtenNodes(after.clout);
  const idle = new Set(heldData(state).map(({ directory }) => directory.id));
  const contains = (next: PlacedDirectory, { directory, host, path }: KeptDirectory): boolean => {
    const declared = vertexes.get(next.vertex)!.properties.get("path");
    return next.host === host &&
      (typeof declared === "string"
        ? declared.replace(/(.)\/$/, "$1") === path
        : next.id === directory.id);
  };
  const unused = orphans.filter((each) => !planned.some((it) => contains(it, each)));
  const isNew = (next: PlacedDirectory): boolean =>
    !idle.has(next.id) && written.has(next.vertex) &&
    !records.some((each) => each.directory.vertex === next.vertex || contains(next, each));
  const expectedIn = (next: PlacedDirectory): KeptDirectory | undefined => {
    const own = returning.find(({ directory }) => directory.id === next.id);
    // A renamed program gets another instance of the same node, and a renamed directory has the same users. If both are
    // renamed, any new directory may replace the unused data.
    const found = own ??
      returning.find((each) =>
        each.directory.vertex === next.vertex && !planned.some((it) => contains(it, each))
      ) ??
      orphans.find((each) =>
        !idle.has(next.id) && !contains(next, each) &&
        next.users.some(({ program }) => each.users.includes(program))
      ) ?? (isNew(next) ? unused.at(0) : undefined);
    return found === own && own && planned.some((it) => contains(it, own)) ? undefined : found;
  };
  const directories = added.flatMap((next): DirectoryFact[] => {
    const kept = expectedIn(next);
    if (kept === undefined) return [];
    const { directory: { id, index, vertex }, host, path } = kept;
    const users = next.users.map(({ program }) => ({ program }));
    return [{
      ...{ id, index, vertex, host, users, data: [`kept ${kept.copy}`], location: path },
      loss: {
        code: "PLAN_DATA_KEPT",
        what: `${next.id} of "${
          formatServiceRef(state.ref)
        }" would start on host "${next.host}" without its kept data`,
        why: `An earlier deploy has left the data in "${path}" on host "${host}"`,
        fix:
          `To use the data, let the placement choose host "${host}", and keep the earlier names and path\n` +
          "To start without the data, repeat the command with --confirm. The data stays where it is",
      },
    }];
  });
  return { before: { directories } };
}
