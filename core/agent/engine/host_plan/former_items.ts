import type { ServiceRef } from "../../../base/mod.ts";
import { arrangeHostPlan, type HostPlan, type Instance } from "../../../plan/mod.ts";
import type { Item } from "../../../plugin/mod.ts";
import type { PlacementsSpec } from "../../../store/mod.ts";
import type { BuiltItem } from "../../services/items/built_item.ts";
import type { EngineContext } from "../engine_context.ts";
import { movedAway, waitsOf } from "./host_planner.ts";
import type { Answers } from "./recent_answers.ts";

/** What this host made of a service, as it is written down on its own disk. */
export interface Made {
  readonly item: Item;
  readonly plugin: { readonly name: string; readonly digest: string };
  readonly needs: readonly string[];
  /** A newer graph than the one that it was made for does not have it here: it is being taken away. */
  readonly leaves?: true;
}

/** Returns the items of what a host has written down. */
export function madeIn(written: Pick<PlacementsSpec, "items"> | undefined): readonly Made[] {
  return (written?.items ?? []) as unknown as readonly Made[];
}

/** What each item of a service has on this host. */
type Ledger = ReadonlyMap<string, readonly string[]>;

/**
 * Returns the instances that still run here as their node's former type. The plugin of the new type knows nothing of what the old one
 * made.
 */
export function replacedItems(
  made: Pick<PlacementsSpec, "items"> | undefined,
  built: readonly BuiltItem[],
  ledger: Ledger,
): string[] {
  const former = new Map(
    madeIn(made).map((each) => [each.item.id, each]),
  );
  return built.filter((each) =>
    isReplaced(former.get(each.item.id), each) &&
    ledger.get(each.item.id)?.some((owned) => /^(unit|process|pod|network):/.test(owned))
  ).map(({ item }) => item.id);
}

/** Whether an instance was made by another plugin, or by the same one as something else. */
function isReplaced(former: Made | undefined, { item, plugin: { manifest } }: BuiltItem): boolean {
  if (former === undefined) return false;
  if (former.plugin.name !== manifest.name) return true;
  const kindOf = ({ types }: Item) => types.find((type) => manifest.realises.nodes.includes(type));
  // What is to go, or was, has no type where its node is gone too.
  const isKnown = item.types.length > 0 && former.item.types.length > 0;
  return isKnown && kindOf(former.item) !== kindOf(item);
}

/** Asks the plugins that have made items how to take them away. Those that own nothing are left out. */
export async function planRemoval(
  { catalog, host, own, planner }: Pick<EngineContext, "catalog" | "host" | "own" | "planner">,
  ref: ServiceRef,
  ids: readonly string[],
  { made: { pins, items }, instances, staying }: {
    readonly made: Pick<PlacementsSpec, "pins" | "items">;
    /** Those of the service on all hosts. */
    readonly instances: readonly Instance[];
    /** What stays on this host. */
    readonly staying: readonly Item[];
  },
): Promise<{ readonly going: readonly BuiltItem[]; answers: Answers; plan: HostPlan }> {
  const ledger = await own.ledger.of(ref);
  const moved = movedAway(ids, instances);
  const going: BuiltItem[] = [];
  for (const { item, plugin, needs } of madeIn({ items })) {
    const owned = ledger.get(item.id) ?? [];
    if (!ids.includes(item.id) || owned.length === 0) continue;
    going.push({
      item: {
        ...item,
        want: "absent",
        owned: owned as Item["owned"],
        ...(moved.has(item.id) && { isMoved: true }),
      },
      plugin: await catalog.find(ref.namespace, plugin.name, plugin.digest),
      needs,
      // Those on other hosts were told without this one.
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
    // What runs may write to any of the directories, as where a template has neither any more.
    waits: waitsOf(going.map((each) => ({ ...each, item: { ...each.item, types: [] } }))),
    later: [],
    problems: [...new Set(answers.problems.values())],
  });
  return { going, answers, plan };
}
