import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { layOut } from "../../../core/layout/mod.ts";
import type { ConnectionView, InstanceView } from "../api/types.ts";
import { BoxView, type SelectionProps } from "./box_view.tsx";
import { type Box, boxesOf, isHealthy, portsOf } from "./boxes.ts";
import { boxHeight, dense, roomy } from "./box_sizes.ts";
import { Edges } from "./edges.tsx";

/** With more boxes than this, healthy boxes collapse to a single line. */
const expandedMax = 9;
/** The minimum readable zoom. A graph that still does not fit scrolls. */
const minZoom = 0.72;
/** The margin that stays visible next to the selected box after scrolling. */
const marginPx = 40;

interface GraphProps extends SelectionProps {
  readonly instances: readonly InstanceView[];
  readonly connections: readonly ConnectionView[];
}

/** The dependency graph of a service. */
export function Graph({ instances, connections, selected, affected, onSelect }: GraphProps) {
  const boxes = useMemo(() => boxesOf(instances, connections), [instances, connections]);
  const ports = useMemo(() => portsOf(instances, connections), [instances, connections]);
  const at = selected &&
    [...boxes.values()].find(({ instances }) => instances.includes(selected))?.id;
  const isDense = boxes.size > expandedMax;
  const isCollapsed = (box: Box) =>
    box.nodes !== undefined ||
    isDense && box.id !== at && isHealthy(box) && !box.instances.some(({ id }) => affected.has(id));
  const sizes = isDense ? dense : roomy;
  const layers = layOut(boxes, {
    ...sizes,
    heightOf: (box) => boxHeight(box, isCollapsed(box)),
  });
  const { frame, zoom } = useZoom(layers.width, at);
  const spots = layers.spots.filter(({ box }) => box)
    .toSorted((a, b) => a.column - b.column || a.y - b.y);
  const style = {
    "--width": `${layers.width}px`,
    "--height": `${layers.height}px`,
    "--zoom": String(zoom),
  };
  return (
    <div class="graph" ref={frame} style={style}>
      <Edges layers={layers} boxes={boxes} selected={at} />
      {spots.map(({ key, x, y, width, height, box }) => (
        <div
          key={key}
          class="spot"
          data-node={key}
          style={{
            left: `${x}px`,
            top: `${y - height / 2}px`,
            width: `${width}px`,
            height: `${height}px`,
          }}
        >
          <BoxView
            box={box!}
            isCollapsed={isCollapsed(box!)}
            unreadyDependencies={box!.edges.filter(({ target }) => !isHealthy(boxes.get(target)!))
              .map(({ target }) => target)}
            {...{ ports, selected, affected, onSelect }}
          />
        </div>
      ))}
    </div>
  );
}

/** Scales the graph to fit its container, down to the minimum zoom, and scrolls the selected box into view. */
function useZoom(width: number, selected: string | undefined) {
  const frame = useRef<HTMLDivElement>(null);
  const [zoom, setZoom] = useState(1);
  useLayoutEffect(() => {
    const fit = new ResizeObserver(([{ contentRect }]) => {
      setZoom(Math.max(minZoom, Math.min(1, contentRect.width / width)));
    });
    fit.observe(frame.current!.parentElement!);
    return () => fit.disconnect();
  }, [width]);
  const fitted = useRef<number>(undefined);
  useLayoutEffect(() => {
    const stage = frame.current!.parentElement!;
    const spot = [...frame.current!.querySelectorAll<HTMLElement>("[data-node]")]
      .find((each) => each.dataset.node === selected);
    if (!spot || stage.scrollWidth <= stage.clientWidth) return;
    const [box, sides] = [spot.getBoundingClientRect(), stage.getBoundingClientRect()];
    const isVisible = box.left >= sides.left && box.right <= sides.right;
    // Do not scroll if the selected box is visible, so that it stays under the pointer. After a zoom change, scroll
    // from the left.
    if (isVisible && fitted.current === zoom) return;
    fitted.current = zoom;
    const right = box.right - sides.left + stage.scrollLeft + marginPx;
    stage.scrollLeft = Math.max(0, right - stage.clientWidth);
  }, [zoom, selected]);
  return { frame, zoom };
}
