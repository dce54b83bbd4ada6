/** Edits that break the scripts of a node's relationships instead of its program. */
import type { Edit, Nodes } from "./model.ts";

/** Whether a node has a relationship with scripts before and after an edit. */
export function hasRelationshipScripts(before: Nodes, after: Nodes, id: string): boolean {
  return Object.entries(after[id].links).some(([to, { scripts }]) =>
    scripts !== undefined && before[id]?.links[to]?.scripts === scripts
  );
}

export function breakingScripts(edit: Edit, id: string): Edit {
  const changes = [...edit.changes, { path: [id, "breaksInScripts"], value: true }];
  return { ...edit, changes, breaks: id };
}
