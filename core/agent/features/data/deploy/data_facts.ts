/**
 * The data of a service before and after a change, as facts for the impact. Each existing copy of data gets a key, and each planned
 * directory lists the keys of the data that it would contain.
 */
import { sameJson } from "../../../../base/mod.ts";
import {
  type DirectoryFact,
  type Facts,
  type FactsChange,
  type HeldData,
  readBackups,
} from "../../../../plan/mod.ts";
import type { AssessedChange, PlacedGraph } from "../../../engine/deploy_hooks.ts";
import type { AgentContext } from "../../../runtime/context/agent_context.ts";
import { heldData } from "../../../services/data/held_data.ts";
import { returningData } from "../../../services/data/kept_data.ts";
import { instanceKey } from "../../../services/state/wiring.ts";
import { absentUserFacts } from "./absent_users.ts";
import { type DataFacts, placedDirectories, type PlacedDirectory } from "./directory_facts.ts";
import { idleDataFacts } from "./idle_data.ts";
import { keptDataFacts } from "./kept_data_facts.ts";
import { removedDataFacts } from "./removed_data_facts.ts";
import { sharedDataFacts } from "./share_changes.ts";

export async function dataFacts(
  context: Pick<AgentContext, "files" | "store">,
  change: AssessedChange,
): Promise<FactsChange[]> {
  const { after, before, state } = change;
  const backups = {
    before: { backups: backupsOf(before) },
    after: { backups: backupsOf(after) },
  };
  if (change.isEject) return [backups];
  const planned = after ? placedDirectories(after) : [];
  const isSameGraph = before?.clout === after?.clout;
  const shared = isSameGraph
    ? { moved: new Set<string>() }
    : await sharedDataFacts(context, change);
  const used = before && !isSameGraph
    ? usedDataFacts(change, placedDirectories(before), planned, shared.moved)
    : {};
  const kinds: DataFacts[] = [
    used,
    idleDataFacts(change),
    absentUserFacts(change),
    await keptDataFacts(context.store, change, planned),
    await removedDataFacts(context.store, change, planned),
  ];
  const earlier = [
    ...heldData(state),
    ...after && !isSameGraph ? await returningData(context.store, state, after.clout) : [],
  ];
  const directories = planned.map((each): DirectoryFact => {
    const data = kinds.flatMap(({ keysIn }) => keysIn?.(each) ?? []);
    if (!each.mayHoldData || data.length > 0) return { ...each, data };
    const hasEarlierData = earlier.some((it) => isDirectoryOf(it, each));
    return { ...each, data, replacement: hasEarlierData ? "earlier" : "empty" };
  });
  return [backups, ...kinds, shared, { after: { directories } }];
}

function isDirectoryOf(
  { directory, host }: HeldData,
  { id, host: next }: PlacedDirectory,
): boolean {
  return directory.id === id && host === next;
}

/** Describes the data that the current instances use, except that of the nodes in `excluded`. */
function usedDataFacts(
  { purged, state }: AssessedChange,
  current: readonly PlacedDirectory[],
  planned: readonly PlacedDirectory[],
  excluded: ReadonlySet<string>,
): DataFacts {
  const held = new Set(
    heldData(state).map(({ directory: { id }, host }) => instanceKey({ id, host })),
  );
  const before = current.filter((it) => held.has(instanceKey(it)) && !excluded.has(it.vertex));
  const [oldByKey, newByKey] = [before, planned].map((all) =>
    new Map(all.map((each) => [instanceKey(each), each]))
  );
  // If a node's path changes, its data moves too. The old path then says nothing about the data.
  const isRelocated = (each: PlacedDirectory, others: typeof oldByKey): boolean =>
    others.has(instanceKey(each)) && !isSamePlace(others.get(instanceKey(each))!.place, each.place);
  const isAt = (next: PlacedDirectory, old: PlacedDirectory): boolean =>
    next.host === old.host && next.place !== undefined && isSamePlace(next.place, old.place);
  const hasDataOf = (next: PlacedDirectory, old: PlacedDirectory): boolean => {
    if (next.host !== old.host) {
      // If the node stays and its users change hosts, placement moves the data or waits for it.
      return next.vertex === old.vertex &&
        next.users.some(({ program }) => old.users.some((each) => each.program === program));
    }
    return next.id === old.id
      // Data cannot move to a path that holds the data of another directory.
      ? isAt(next, old) || !before.some((other) => isAt(next, other))
      : isAt(next, old) && !isRelocated(old, newByKey) && !isRelocated(next, oldByKey);
  };
  const directories = before.map((each): DirectoryFact => ({
    ...each,
    data: [instanceKey(each)],
    isPurged: purged?.has(each.id),
    location: state.observed.get(each.host)?.holds?.find((it) => it.directory.id === each.id)?.path,
  }));
  const keys = new Map<PlacedDirectory, string[]>();
  return {
    before: { directories },
    keysIn: (next) =>
      keys.getOrInsertComputed(
        next,
        () => before.filter((it) => hasDataOf(next, it)).map(instanceKey),
      ),
  };
}

function isSamePlace(a: unknown, b: unknown): boolean {
  return a === undefined || b === undefined ? a === b : sameJson(a, b);
}

function backupsOf(version: PlacedGraph | undefined): Facts["backups"] {
  if (version === undefined) return [];
  const { clout, instances } = version;
  const isPlaced = (node: string): boolean =>
    instances.some((it) => it.want !== "absent" && clout.vertexes.get(it.vertex)?.name === node);
  return readBackups(clout).flatMap(({ password, schedule, templates, to, tool }) =>
    templates.filter(isPlaced).map((node) => ({
      node,
      to,
      isScheduled: schedule !== "by-hand",
      ...(tool && { tool }),
      hasPassword: password !== undefined,
    }))
  );
}
