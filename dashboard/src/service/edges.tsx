import type { Layers, Route } from "../../../core/layout/mod.ts";
import { type Box, isBlockedBy } from "./boxes.ts";

/** Edge styles in drawing order, so that highlighted edges are on top. */
const kinds = ["", "on", "blocked"] as const;
type Kind = typeof kinds[number];

/**
 * Draws the dependencies between nodes. An edge that blocks an instance is dashed, so the dashes lead to the root
 * cause.
 */
export function Edges({ layers, boxes, selected }: {
  layers: Layers<Box>;
  boxes: ReadonlyMap<string, Box>;
  selected: string | undefined;
}) {
  const { routes, width, height } = layers;
  const kindOf = ({ spots }: Route<Box>): Kind => {
    const [from, to] = [spots[0].key, spots.at(-1)!.key];
    if (isBlockedBy(boxes.get(from)!, boxes.get(to)!)) return "blocked";
    return from === selected || to === selected ? "on" : "";
  };
  return (
    <svg viewBox={`0 0 ${width} ${height}`} width={width} height={height} aria-hidden="true">
      <defs>
        {kinds.map((kind) => (
          <marker
            key={kind}
            id={`tip-${kind}`}
            viewBox="0 0 8 8"
            refX="7"
            refY="4"
            markerWidth="7"
            markerHeight="7"
            orient="auto"
          >
            <path d="M1 1 7 4 1 7" class={`tip ${kind}`} />
          </marker>
        ))}
      </defs>
      {kinds.map((kind) =>
        routes.filter((route) => kindOf(route) === kind).map((route) => (
          <Edge
            key={`${route.spots[0].key} ${route.spots.at(-1)!.key}`}
            route={route}
            kind={kind}
          />
        ))
      )}
    </svg>
  );
}

function Edge({ route: { spots }, kind }: { route: Route<Box>; kind: Kind }) {
  const [from, next] = spots;
  const isBack = next.column <= from.column;
  const right = from.x + from.width;
  return (
    <>
      <path
        d={isBack ? backPath(from, next) : forwardPath(spots)}
        class={`edge ${kind}`}
        marker-end={`url(#tip-${kind})`}
      />
      {kind === "blocked" && (
        <text
          x={isBack ? Math.max(right, next.x + next.width) + bend : (right + next.x) / 2}
          y={(from.y + next.y) / 2 - 8}
          class="blocked"
        >
          waiting
        </text>
      )}
    </>
  );
}

type Spots = Route<Box>["spots"];

/** How far an edge that closes a cycle curves outwards, in pixels. */
const bend = 28;

function forwardPath([first, ...rest]: Spots): string {
  let [x, y] = [first.x + first.width, first.y];
  let path = `M${x} ${y}`;
  for (const spot of rest) {
    const middle = (x + spot.x) / 2;
    path += `C${middle} ${y} ${middle} ${spot.y} ${spot.x - (spot.box ? 2 : 0)} ${spot.y}`;
    if (!spot.box) path += `H${spot.x + spot.width}`;
    [x, y] = [spot.x + spot.width, spot.y];
  }
  return path;
}

/** Returns the path of an edge that closes a cycle. The edge starts and ends on the right side of the boxes. */
function backPath(from: Spots[number], to: Spots[number]): string {
  const [x, end] = [from.x + from.width, to.x + to.width];
  const far = Math.max(x, end) + bend * 1.4;
  return `M${x} ${from.y}C${far} ${from.y} ${far} ${to.y} ${end + 2} ${to.y}`;
}
