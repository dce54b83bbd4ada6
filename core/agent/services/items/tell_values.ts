import type { JsonObject } from "../../../base/mod.ts";
import { ownNames, type OwnValues } from "../../../clout/mod.ts";
import type { Item } from "../../../plugin/mod.ts";
import type { PinnedPlugin } from "../packages/realisers.ts";

const profile = "org.khutulun:1.0::";

/**
 * Returns what a plugin is told of the values of a node or a relationship. One for types of the profile takes each by the name that
 * it has there, so that it gets none that is a template's own; one for types of others may be meant to read just these.
 */
export function tellValues(
  json: JsonObject,
  of: { readonly own?: OwnValues } | undefined,
  plugin: PinnedPlugin | undefined,
): JsonObject {
  if (of?.own === undefined || plugin === undefined || !isForProfile(plugin)) return json;
  const own = ownNames(of);
  return Object.fromEntries(Object.entries(json).filter(([name]) => !own.has(name)));
}

/** Returns which of the values that a plugin is told of a node are the template's own. */
export function tellOwn(
  of: { readonly own?: OwnValues } | undefined,
  plugin: PinnedPlugin,
): Pick<Item, "own"> {
  return of?.own === undefined || isForProfile(plugin) ? {} : { own: [...ownNames(of)] };
}

function isForProfile({ manifest: { realises } }: PinnedPlugin): boolean {
  return [...realises.nodes, ...realises.edges.map(({ type }) => type)]
    .every((type) => type.startsWith(profile));
}
