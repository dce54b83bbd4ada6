import type { Drawn } from "./layers.ts";

/**
 * Returns the adjacency lists without back edges, because column assignment needs an acyclic graph. The depth-first
 * search breaks each cycle at its entry point, so boxes that lead into a cycle stay to its left.
 */
export function withoutCircles(
  boxes: ReadonlyMap<string, Drawn>,
): ReadonlyMap<string, readonly string[]> {
  const led = new Set(
    [...boxes.values()].flatMap(({ id, edges }) =>
      edges.flatMap(({ target }) => target === id ? [] : [target])
    ),
  );
  const first = [...boxes.keys()].filter((id) => !led.has(id));
  const kept = new Map<string, string[]>();
  const under = new Set<string>();
  for (const start of [...first, ...boxes.keys()]) {
    if (kept.has(start)) continue;
    // Use an explicit stack, because a long chain would overflow the call stack.
    const stack = [open(start)];
    while (stack.length > 0) {
      const { id, rest } = stack.at(-1)!;
      const target = rest.next();
      if (target.done) {
        under.delete(id);
        stack.pop();
      } else if (!under.has(target.value)) {
        kept.get(id)!.push(target.value);
        if (!kept.has(target.value)) stack.push(open(target.value));
      }
    }
  }
  return kept;

  function open(id: string) {
    kept.set(id, []);
    under.add(id);
    const targets = new Set(boxes.get(id)!.edges.map(({ target }) => target));
    return { id, rest: [...targets].filter((each) => boxes.has(each)).values() };
  }
}
