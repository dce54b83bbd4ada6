/** A graph node to draw as a box. The layout depends only on its id and outgoing edges. */
export interface LayoutNode {
  readonly id: string;
  readonly edges: readonly { readonly target: string }[];
}

/** The dimensions of boxes, lanes and gaps in the drawing. */
export interface LayerSizes<Box extends LayoutNode> {
  readonly boxGap: number;
  readonly laneHeight: number;
  readonly margin: number;
  widthOf(box: Box): number;
  heightOf(box: Box): number;
  /** Returns the gap after a column, which is wider if outgoing edges have long labels. */
  gapAfter(boxes: readonly Box[]): number;
}

/** A position in a column, occupied by a box or by a lane through which edges cross the column. */
export interface LayoutSlot<Box extends LayoutNode = LayoutNode> {
  readonly key: string;
  readonly column: number;
  /** `undefined` if the slot is a lane. */
  readonly box?: Box;
  readonly height: number;
  x: number;
  /** The vertical centre of the slot. */
  y: number;
  width: number;
}

/** An edge and the slots that it passes through, from source to target. */
export interface Route<Box extends LayoutNode = LayoutNode> {
  readonly edge: Box["edges"][number];
  readonly spots: readonly LayoutSlot<Box>[];
}

export interface Layers<Box extends LayoutNode = LayoutNode> {
  readonly spots: readonly LayoutSlot<Box>[];
  readonly routes: readonly Route<Box>[];
  readonly width: number;
  readonly height: number;
}

/**
 * Layered (Sugiyama-style) graph layout: each box is placed to the left of its dependencies. Edges that span several
 * columns are routed through lanes, one per target, so that no edge passes behind a box.
 */
export function layOut<Box extends LayoutNode>(
  boxes: ReadonlyMap<string, Box>,
  sizes: LayerSizes<Box>,
): Layers<Box> {
  const columns = assignColumns(boxes);
  const { spots, routes } = makeSpots(boxes, columns, sizes);
  const byColumn: LayoutSlot<Box>[][] = [];
  for (const spot of spots) (byColumn[spot.column] ??= []).push(spot);
  const neighbours = neighboursOf(routes);
  const { boxGap } = sizes;
  stack(byColumn, boxGap);
  for (let sweep = 0; sweep < 12; sweep++) {
    const order = sweep % 2 === 0 ? byColumn : [...byColumn].reverse();
    for (const column of order) sortByBarycenter(column, neighbours, boxGap);
  }
  for (let sweep = 0; sweep < 8; sweep++) {
    for (const column of byColumn) straighten(column, neighbours, boxGap);
  }
  let x = sizes.margin;
  for (const column of byColumn) {
    const own = column.flatMap(({ box }) => box ?? []);
    const width = Math.max(0, ...own.map((each) => sizes.widthOf(each)));
    for (const spot of column) Object.assign(spot, { x, width });
    x += width + sizes.gapAfter(own);
  }
  const top = Math.min(...spots.map(({ y, height }) => y - height / 2));
  for (const spot of spots) spot.y = Math.round(spot.y - top + sizes.margin);
  return {
    spots,
    routes,
    width: Math.max(0, ...spots.map((each) => each.x + each.width)) + sizes.margin,
    height: Math.max(0, ...spots.map((each) => each.y + each.height / 2)) + sizes.margin,
  };
}

/**
 * Assigns each box a column to the right of all its dependants. A box without dependants is placed next to its nearest
 * dependency.
 */
function assignColumns(boxes: ReadonlyMap<string, LayoutNode>): ReadonlyMap<string, number> {
  const targetsOf = withoutBackEdges(boxes);
  const columns = new Map([...boxes.keys()].map((id) => [id, 0]));
  const sources = new Map([...boxes.keys()].map((id) => [id, 0]));
  for (const target of [...targetsOf.values()].flat()) {
    sources.set(target, sources.get(target)! + 1);
  }
  const first = [...boxes.keys()].filter((id) => sources.get(id) === 0);
  const ready = [...first];
  for (const id of ready) {
    for (const target of targetsOf.get(id)!) {
      columns.set(target, Math.max(columns.get(target)!, columns.get(id)! + 1));
      sources.set(target, sources.get(target)! - 1);
      if (sources.get(target) === 0) ready.push(target);
    }
  }
  for (const id of first) {
    const targets = targetsOf.get(id)!.map((target) => columns.get(target)!);
    if (targets.length > 0) columns.set(id, Math.min(...targets) - 1);
  }
  const used = [...new Set(columns.values())].sort((a, b) => a - b);
  return new Map([...columns].map(([id, column]) => [id, used.indexOf(column)]));
}

function makeSpots<Box extends LayoutNode>(
  boxes: ReadonlyMap<string, Box>,
  columns: ReadonlyMap<string, number>,
  sizes: LayerSizes<Box>,
) {
  const spots = new Map<string, LayoutSlot<Box>>();
  const add = (key: string, column: number, height: number, box?: Box): LayoutSlot<Box> => {
    const known = spots.get(key);
    if (known) return known;
    const spot = { key, column, height, x: 0, y: 0, width: 0, ...(box ? { box } : {}) };
    spots.set(key, spot);
    return spot;
  };
  for (const box of boxes.values()) {
    add(box.id, columns.get(box.id)!, sizes.heightOf(box), box);
  }
  const routes: Route<Box>[] = [];
  for (const box of boxes.values()) {
    for (const edge of box.edges) {
      const target = spots.get(edge.target);
      if (!target) continue;
      const passed: LayoutSlot<Box>[] = [spots.get(box.id)!];
      for (let column = passed[0].column + 1; column < target.column; column++) {
        passed.push(add(`${edge.target}\n${column}`, column, sizes.laneHeight));
      }
      routes.push({ edge, spots: [...passed, target] });
    }
  }
  return { spots: [...spots.values()], routes };
}

function neighboursOf(routes: readonly Route[]): ReadonlyMap<LayoutSlot, readonly LayoutSlot[]> {
  const found = new Map<LayoutSlot, LayoutSlot[]>();
  const add = (one: LayoutSlot, other: LayoutSlot) => {
    const known = found.get(one);
    if (known) known.push(other);
    else found.set(one, [other]);
  };
  for (const { spots } of routes) {
    for (let at = 1; at < spots.length; at++) {
      add(spots[at - 1], spots[at]);
      add(spots[at], spots[at - 1]);
    }
  }
  return found;
}

function distance(above: LayoutSlot, below: LayoutSlot, boxGap: number): number {
  const gap = above.box && below.box ? boxGap : boxGap / 2;
  return (above.height + below.height) / 2 + gap;
}

function stack(byColumn: readonly (readonly LayoutSlot[])[], boxGap: number): void {
  for (const column of byColumn) {
    column.forEach((spot, index) => {
      spot.y = index === 0 ? 0 : column[index - 1].y + distance(column[index - 1], spot, boxGap);
    });
    const middle = (column[0].y + column.at(-1)!.y) / 2;
    for (const spot of column) spot.y -= middle;
  }
}

function barycenter(
  spot: LayoutSlot,
  neighbours: ReadonlyMap<LayoutSlot, readonly LayoutSlot[]>,
): number {
  const known = neighbours.get(spot);
  if (!known) return spot.y;
  return known.reduce((sum, { y }) => sum + y, 0) / known.length;
}

function sortByBarycenter(
  column: LayoutSlot[],
  neighbours: ReadonlyMap<LayoutSlot, readonly LayoutSlot[]>,
  boxGap: number,
): void {
  const sorted = column.map((spot, index) => ({ spot, index, at: barycenter(spot, neighbours) }));
  sorted.sort((a, b) => a.at - b.at || a.index - b.index);
  column.splice(0, column.length, ...sorted.map(({ spot }) => spot));
  stack([column], boxGap);
}

/**
 * Moves each slot of a column towards the average height of its neighbours, without changing the order of the slots.
 */
function straighten(
  column: readonly LayoutSlot[],
  neighbours: ReadonlyMap<LayoutSlot, readonly LayoutSlot[]>,
  boxGap: number,
): void {
  const ends = column.map((spot) => barycenter(spot, neighbours));
  const places: number[] = [];
  column.forEach((spot, index) => {
    const least = index === 0
      ? -Infinity
      : places[index - 1] + distance(column[index - 1], spot, boxGap);
    places.push(Math.max(ends[index], least));
  });
  const shift = places.reduce((sum, each, index) => sum + ends[index] - each, 0) / column.length;
  column.forEach((spot, index) => spot.y = places[index] + shift);
}

/**
 * Returns the adjacency lists without back edges, because column assignment needs an acyclic graph. The depth-first
 * search breaks each cycle at its entry point, so boxes that lead into a cycle stay to its left.
 */
function withoutBackEdges(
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
