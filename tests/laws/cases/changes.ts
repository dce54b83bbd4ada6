/** Applies changes to a service, and computes the versions of the service that a case goes through. */
import type { Json } from "../../../core/base/mod.ts";
import { type Case, type Change, type Edit, isOneOf, type Nodes, resourceTypes } from "./model.ts";
import { sourcesOf } from "./queries.ts";
import { isValid } from "./rules.ts";

type Tree = Record<string, Json>;

/** Applies changes to a copy of a JSON object. A change below a missing object has no effect. */
export function withChanges<T>(value: T, changes: readonly Change[]): T {
  const copy = structuredClone(value);
  for (const { path, value } of changes) {
    const parent = path.slice(0, -1)
      .reduce<Tree | undefined>((tree, key) => tree?.[key] as Tree, copy as Tree);
    if (parent === undefined) continue;
    if (value === undefined) delete parent[path.at(-1)!];
    else parent[path.at(-1)!] = structuredClone(value);
  }
  return copy;
}

/** Applies changes, then removes the references to removed nodes and the resources that no node uses. */
export function changed(nodes: Nodes, changes: readonly Change[]): Nodes {
  const result = withChanges(nodes, changes);
  const orphans = Object.entries(result).flatMap(([id, { type, links, policies }]) => [
    ...isOneOf(resourceTypes, type) && sourcesOf(result, id).length === 0 ? [[id]] : [],
    ...Object.keys(links).filter((to) => !(to in result)).map((to) => [id, "links", to]),
    ...Object.entries(policies).filter(([, { partner = id }]) => !(partner in result))
      .map(([policy]) => [id, "policies", policy]),
  ]);
  return orphans.length === 0 ? result : changed(result, orphans.map((path) => ({ path })));
}

/** Returns the version that an edit deploys, or `undefined` if that version is invalid or unchanged. */
export function edited(nodes: Nodes, edit: Edit, format: Case["format"]): Nodes | undefined {
  const result = changed(nodes, edit.changes);
  if (!isValid(result, format) || JSON.stringify(result) === JSON.stringify(nodes)) {
    return undefined;
  }
  if (edit.breaks === undefined) return result;
  return withChanges(result, [{ path: [edit.breaks, "isBroken"], value: true }]);
}

export function isKept({ isRolledBack, breaks }: Edit): boolean {
  return !isRolledBack && breaks === undefined;
}
