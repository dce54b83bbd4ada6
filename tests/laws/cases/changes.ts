/** Applies changes to a service, and computes the versions of the service that a case goes through. */
import type { Json } from "../../../core/base/mod.ts";
import { type Case, type Change, type Edit, isOneOf, type Nodes, resourceTypes } from "./model.ts";
import { sourcesOf } from "./queries.ts";
import { isValid } from "./rules.ts";

type Tree = Record<string, Json>;

/** Applies changes to a copy of a JSON object. A change below a missing object has no effect. */
export function withChanges<T>(value: T, changes: readonly Change[]): T {
  return changes.reduce((tree, change) => withChange(tree, change), value as Tree) as T;
}

function withChange(tree: Tree, { path: [key, ...path], value }: Change): Tree {
  if (path.length > 0 && tree[key] === undefined) return tree;
  const copy = (Array.isArray(tree) ? [...tree] : { ...tree }) as Tree;
  if (path.length > 0) copy[key] = withChange(tree[key] as Tree, { path, value });
  else if (value === undefined) delete copy[key];
  else copy[key] = value;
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
  const { breaks: id, fault } = edit;
  const check = { command: [String(fault === "deaf")], interval: "1 s", start: "20 s" };
  return withChanges(result, [
    { path: [id, "isBroken"], value: true },
    ...fault
      ? [
        { path: [id, "fault"], value: fault },
        { path: [id, "policies", "HealthCheck"], value: { properties: check } },
      ]
      : [],
  ]);
}

export function isKept({ isRolledBack, breaks }: Edit): boolean {
  return !isRolledBack && breaks === undefined;
}
