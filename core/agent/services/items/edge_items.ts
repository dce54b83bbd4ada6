import type { JsonObject } from "../../../base/mod.ts";
import { type Instance, operationSide, type ResourceId } from "../../../plan/mod.ts";
import type { Item } from "../../../plugin/mod.ts";
import { endsAsInputs, hasScripts, scriptsItemId } from "../state/edge_scripts.ts";
import { edgeItemId } from "../state/evaluation.ts";
import { replacedBy } from "../state/replaced_targets.ts";
import { isRemoved } from "../state/service_state.ts";
import { isOrdering, type Link } from "../state/wiring.ts";
import type { BuiltItem, ServiceSnapshot } from "./built_item.ts";
import { type ItemValues, obstacleOf, valuesForPlugin, withPartialValues } from "./item_values.ts";

/** The plugin that runs the scripts of all relationship types. */
export const scriptPlugin = "script";

type Side = "source" | "target";

/** Returns the plugin item and the script item for one end of a relationship, if that end is on this host. */
export function edgeItems(values: ItemValues, link: Link, side: Side): BuiltItem[] {
  const end = side === "source" ? link.source : link.target;
  if (end.host !== values.host.id) return [];
  return [...edgeItem(values, link, side), ...edgeScripts(values, link, side)];
}

/** Returns the ids of a relationship's script items, in execution order: the target's side before the source's side. */
export function scriptsOf(
  values: ItemValues,
  { id, edge }: Link,
  sides: readonly Side[] = ["target", "source"],
) {
  if (values.snapshot.resolver.named(scriptPlugin) === undefined) return [];
  return sides.filter((side) => hasScripts(edge, side)).map((side) => scriptsItemId(id, side));
}

function edgeScripts(values: ItemValues, link: Link, side: Side): BuiltItem[] {
  const { edge, source, target } = link;
  const { addresses, resolver } = values.snapshot;
  const [id] = scriptsOf(values, link, [side]);
  if (id === undefined) return [];
  const plugin = resolver.named(scriptPlugin)!;
  const { operations, ...obstacle } = values.operations(
    source,
    edge,
    (...operation) => operationSide(...operation) === side,
    endsAsInputs(link, addresses),
  );
  const item = {
    ...baseItem(values, link, side, id),
    ...(side === "target" && { properties: targetProperties(values, link) }),
    relations: [values.relation(link, side, plugin, false)],
    ...(operations && { operations }),
  };
  const { want } = item;
  const isCrossHost = source.host !== target.host;
  const before = side === "source" ? scriptsOf(values, link, ["target"]) : [];
  return [{
    item,
    plugin,
    needs: isOrdering(link) ? [...values.implementedItems([target.id]), ...before] : [],
    remoteUsers: side === "target" && isCrossHost && want !== "running" ? [source.id] : [],
    isAwaitedElsewhere: isCrossHost && isOrdering(link),
    seen: values.seen,
    ...(want !== "absent" && obstacle),
  }];
}

function targetProperties(values: ItemValues, { source, target }: Link): JsonObject {
  const serving = source.want === "running" ? servingAddresses(values, source) : [];
  return {
    ...(target.restoreCount && { restore_count: target.restoreCount }),
    ...(serving.length > 0 && { serving_addresses: serving }),
    ...(target.want === "running" && awaitsTeardown(values, target) && { awaits_teardown: true }),
  };
}

/** Returns the addresses at which old replicas of a moved source still serve. The plugin defers their teardown. */
function servingAddresses({ snapshot }: ItemValues, source: Instance): string[] {
  return snapshot.instances.filter((each) =>
    each.handsOver && each.id === source.id && remains(snapshot, each)
  ).flatMap(({ host }) => snapshot.addresses.get(host) ?? []);
}

/** Whether an old replica of a target on another host has yet to run its teardowns. The plugin repeats the setup afterwards. */
function awaitsTeardown({ snapshot }: ItemValues, target: Instance): boolean {
  const old = replacedBy(snapshot.instances, target);
  return old.some(({ host }) => host !== target.host) &&
    old.some((each) => remains(snapshot, each));
}

/** Whether a live host has yet to remove a tombstone. */
function remains({ state }: ServiceSnapshot, tombstone: Instance): boolean {
  return !(state && (isRemoved(state, tombstone) || state.away.has(tombstone.host)));
}

function edgeItem(values: ItemValues, link: Link, side: Side): BuiltItem[] {
  const plugin = values.snapshot.resolver.forEdge(link.edge.types, side);
  if (plugin === undefined) return [];
  const id = edgeItemId(link.id, side);
  const properties = values.edgeProperties(link);
  const item: Item = {
    ...baseItem(values, link, side, id),
    properties: valuesForPlugin(withPartialValues(properties), link.edge, plugin),
    attributes: values.edgeAttributes(link, plugin),
    relations: [values.relation(link, side, plugin, true)],
  };
  const needs = side === "source" && isOrdering(link)
    ? values.implementedItems([link.target.id])
    : [];
  const obstacle = obstacleOf(link.source, properties);
  return [{ item, plugin, needs, remoteUsers: [], seen: values.seen, ...obstacle }];
}

function baseItem(
  values: ItemValues,
  { edge, source, target }: Link,
  side: Side,
  id: string,
): Item {
  return {
    ...values.head(source, id),
    kind: "edge",
    side,
    types: edge.types,
    want: target.want === "absent" ? "absent" : source.want,
    ...{ properties: {}, attributes: {}, claims: {}, capabilities: {}, artifacts: {} },
    relations: [],
    owned: (values.snapshot.owned.get(id) ?? []) as ResourceId[],
  };
}
