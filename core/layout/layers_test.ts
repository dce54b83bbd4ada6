import { deepEqual, equal, ok } from "node:assert/strict";
import { type LayerSizes, layOut, type LayoutNode } from "./mod.ts";

const sizes: LayerSizes<LayoutNode> = {
  boxGap: 10,
  laneHeight: 4,
  margin: 5,
  widthOf: () => 100,
  heightOf: () => 20,
  gapAfter: () => 50,
};

/** Parses a graph such as `a>b b>c`, which has two edges. A name without `>` is a box without edges. */
function graph(text: string): Map<string, LayoutNode> {
  const boxes = new Map<string, { id: string; edges: { target: string }[] }>();
  const box = (id: string) => {
    if (!boxes.has(id)) boxes.set(id, { id, edges: [] });
    return boxes.get(id)!;
  };
  for (const word of text.split(" ").filter(Boolean)) {
    const [source, target] = word.split(">");
    box(source);
    if (target) box(target) && box(source).edges.push({ target });
  }
  return boxes;
}

function columns(text: string): Record<string, number> {
  const { spots } = layOut(graph(text), sizes);
  return Object.fromEntries(spots.flatMap(({ box, column }) => box ? [[box.id, column]] : []));
}

Deno.test("layOut() places each box to the left of its dependencies", () => {
  deepEqual(columns("web>api api>db web>db"), { web: 0, api: 1, db: 2 });
  deepEqual(columns("web>api api>db clock>db alone"), {
    web: 0,
    api: 1,
    db: 2,
    clock: 1,
    alone: 0,
  });
});

Deno.test("layOut() breaks a cycle at its entry point and lays it out like a chain", () => {
  deepEqual(columns("a>b b>c c>a"), { a: 0, b: 1, c: 2 });
  deepEqual(columns("a>b b>c c>a in>b"), { in: 0, b: 1, c: 2, a: 3 });
  deepEqual(columns("a>b b>a c>d d>c b>c"), { a: 0, b: 1, c: 2, d: 3 });
  deepEqual(columns("a>a a>b"), { a: 0, b: 1 });
});

Deno.test("layOut() handles a very long chain and an empty graph", () => {
  const chain = Array.from({ length: 2_000 }, (_, at) => `n${at}>n${at + 1}`).join(" ");
  equal(columns(chain).n2000, 2_000);
  deepEqual(layOut(new Map(), sizes).spots, []);
});

Deno.test("layOut() never overlaps the boxes in a column", () => {
  const { spots } = layOut(graph("a>x a>y a>z b>x b>z c>y x>q y>q z>q"), sizes);
  for (const one of spots) {
    for (const other of spots) {
      if (one === other || one.column !== other.column) continue;
      ok(Math.abs(one.y - other.y) >= (one.height + other.height) / 2);
    }
  }
});
