import type { ServiceRef } from "../../../base/mod.ts";
import { arrangeHostPlan, type HostPlan, type Instance } from "../../../plan/mod.ts";
import type { Item } from "../../../plugin/mod.ts";
import type { PlacementsSpec } from "../../../store/mod.ts";
import type { BuiltItem } from "../../services/items/built_item.ts";
import type { EngineContext } from "../engine_context.ts";
import { movedAway, waitsOf } from "./host_planner.ts";
import type { PluginResponses } from "./plugin_responses.ts";

/** An item in the last-applied record on the host's local disk. */
export interface AppliedItem {
  readonly item: Item;
  readonly plugin: { readonly name: string; readonly digest: string };
  readonly needs: readonly string[];
  /** The item is being removed, because a newer graph does not place it on this host. */
  readonly leaves?: true;
  /** The move for which this host has fetched the item's downloads. The item `leaves` only after that move has been cancelled. */
  readonly arrives?: string;
}

export function appliedItems(
  written: Pick<PlacementsSpec, "items"> | undefined,
): readonly AppliedItem[] {
  return (written?.items ?? []) as unknown as readonly AppliedItem[];
}

/** The resources that each item of a service owns on this host. */
type Ledger = ReadonlyMap<string, readonly string[]>;

/**
 * Returns the instances that still run as their node's previous type. The new type's plugin cannot remove their
 * resources.
 */
export function replacedItems(
  applied: Pick<PlacementsSpec, "items"> | undefined,
  built: readonly BuiltItem[],
  ledger: Ledger,
): string[] {
  const former = new Map(appliedItems(applied).map((each) => [each.item.id, each]));
  return built.filter((each) =>
    isReplaced(former.get(each.item.id), each) &&
    ledger.get(each.item.id)?.some((owned) => /^(unit|process|pod|network):/.test(owned))
  ).map(({ item }) => item.id);
}

/** Whether the instance was created by a different plugin, or by the same plugin as a different type. */
function isReplaced(
  former: AppliedItem | undefined,
  { item, plugin: { manifest } }: BuiltItem,
): boolean {
  if (former === undefined) return false;
  if (former.plugin.name !== manifest.name) return true;
  const kindOf = ({ types }: Item) => types.find((type) => manifest.realises.nodes.includes(type));
  // An item whose node was removed from the template has no types.
  const isKnown = item.types.length > 0 && former.item.types.length > 0;
  return isKnown && kindOf(former.item) !== kindOf(item);
}

/** Plans the removal of items with the plugins that created them. Skips items that own no resources. */
export async function planRemoval(
  { catalog, host, own, planner }: Pick<EngineContext, "catalog" | "host" | "own" | "planner">,
  ref: ServiceRef,
  ids: readonly string[],
  { applied: { pins, items }, instances, staying }: {
    readonly applied: Pick<PlacementsSpec, "pins" | "items">;
    /** The service's instances on all hosts. */
    readonly instances: readonly Instance[];
    /** The items that stay on this host. */
    readonly staying: readonly Item[];
  },
): Promise<{ readonly going: readonly BuiltItem[]; answers: PluginResponses; plan: HostPlan }> {
  const ledger = await own.ledger.of(ref);
  const moved = movedAway(ids, instances);
  const going: BuiltItem[] = [];
  for (const { item, plugin, needs } of appliedItems({ items })) {
    const owned = ledger.get(item.id) ?? [];
    if (!ids.includes(item.id) || owned.length === 0) continue;
    const isMoved = moved.has(item.id) && { isMoved: true as const };
    going.push({
      item: { ...item, want: "absent", owned: owned as Item["owned"], ...isMoved },
      plugin: await catalog.find(ref.namespace, plugin.name, plugin.digest),
      needs,
      // Remote users have already been configured without this item.
      remoteUsers: [],
    });
  }
  const answers = await planner.ask("remove", { pins }, going);
  const { steps } = await planner.keepData({
    ref,
    steps: answers.steps,
    items: [...going.map(({ item }) => item), ...staying],
    moved,
    purged: new Set(),
  });
  const plan = arrangeHostPlan({
    host,
    ref,
    steps,
    // Clear the types, so that all programs stop before any directory is removed: a program may write to any directory.
    waits: waitsOf(going.map((each) => ({ ...each, item: { ...each.item, types: [] } }))),
    later: [],
    problems: [...new Set(answers.problems.values())],
  });
  return { going, answers, plan };
}
