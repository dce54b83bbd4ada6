import type { LayoutNode } from "./layers.ts";

/**
 * Returns the adjacency lists without back edges, because column assignment needs an acyclic graph. The depth-first
 * search breaks each cycle at its entry point, so boxes that lead into a cycle stay to its left.
 */
export function withoutBackEdges(
  boxes: ReadonlyMap<string, LayoutNode>,
): ReadonlyMap<string, readonly string[]> {
  const targeted = new Set(
    [...boxes.values()].flatMap(({ id, edges }) =>
      edges.flatMap(({ target }) => target === id ? [] : [target])
    ),
  );
  const first = [...boxes.keys()].filter((id) => !targeted.has(id));
  const adjacency = new Map<string, string[]>();
  const onStack = new Set<string>();
  for (const start of [...first, ...boxes.keys()]) {
    if (adjacency.has(start)) continue;
    // Use an explicit stack, because a long chain would overflow the call stack.
    const stack = [open(start)];
    while (stack.length > 0) {
      const { id, rest } = stack.at(-1)!;
      const target = rest.next();
      if (target.done) {
        onStack.delete(id);
        stack.pop();
      } else if (!onStack.has(target.value)) {
        adjacency.get(id)!.push(target.value);
        if (!adjacency.has(target.value)) stack.push(open(target.value));
      }
    }
  }
  return adjacency;

  function open(id: string) {
    adjacency.set(id, []);
    onStack.add(id);
    const targets = new Set(boxes.get(id)!.edges.map(({ target }) => target));
    return { id, rest: [...targets].filter((each) => boxes.has(each)).values() };
  }
}
