import type { JsonObject } from "../../../base/mod.ts";
import { ownNames, type OwnValues } from "../../../clout/mod.ts";
import type { Item } from "../../../plugin/mod.ts";
import type { PinnedPlugin } from "../packages/realisers.ts";

const profile = "org.khutulun:1.0::";

/**
 * Returns the values that a plugin receives. A plugin for built-in types does not get values that the template defines,
 * because it could mistake them for the profile's values of the same name.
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

/** Returns the names of the template-defined values that a plugin receives. */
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
