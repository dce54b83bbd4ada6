import type { Clout } from "../../../clout/mod.ts";
import { isSharedVolume, mayHoldData, mountedType, type UpdateRule } from "../../../plan/mod.ts";

/** Returns the update rules as they take effect. Each host renames a directory to its new path at once, and stops its users for that. */
export function withRenamedPaths(
  rules: ReadonlyMap<string, UpdateRule>,
  before: Clout | undefined,
  clout: Clout,
): ReadonlyMap<string, UpdateRule> {
  const isRenamed = (id: string): boolean => {
    const [old, node] = [before?.vertexes.get(id), clout.vertexes.get(id)];
    return old !== undefined && node !== undefined && mayHoldData(node) &&
      mountedType(node) === undefined && !isSharedVolume(node) &&
      old.properties.get("path") !== node.properties.get("path");
  };
  const users = clout.vertexes.values().filter(({ edges }) =>
    edges.some(({ target }) => isRenamed(target))
  );
  return new Map([
    ...rules,
    ...users.map(({ name }) =>
      [name, { ...rules.get(name)!, parallel: Infinity, min: 0 }] as const
    ),
  ]);
}
