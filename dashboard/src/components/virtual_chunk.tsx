import type { ComponentChildren } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";

/** Rows within this distance of the viewport are rendered, so that they are ready before they scroll into view. */
const marginPx = 800;

/**
 * List virtualisation: renders a group of rows while it is near the viewport, and a placeholder of the same height
 * otherwise.
 */
export function VirtualChunk({ heightPx, rows, isTable = false }: {
  /** The estimated height, used until the rows have been rendered. */
  heightPx: number;
  rows(): ComponentChildren;
  isTable?: boolean;
}) {
  const frame = useRef<HTMLElement>(null);
  const [emptyPx, setEmpty] = useState<number | undefined>(heightPx);
  useEffect(() => {
    const observer = new IntersectionObserver(([{ isIntersecting, boundingClientRect }]) => {
      setEmpty(isIntersecting ? undefined : boundingClientRect.height);
    }, { rootMargin: `${marginPx}px 0px` });
    observer.observe(frame.current!);
    return () => observer.disconnect();
  }, []);
  const style = emptyPx === undefined ? undefined : { height: `${emptyPx}px` };
  return isTable
    ? (
      <tbody ref={frame as never}>
        {style
          ? (
            <tr aria-hidden="true">
              <td style={style} colSpan={99} />
            </tr>
          )
          : rows()}
      </tbody>
    )
    : <div ref={frame as never} style={style}>{!style && rows()}</div>;
}

/** Splits a list into chunks of `size` items. */
export function chunksOf<T>(all: readonly T[], size: number): (readonly T[])[] {
  return Array.from(
    { length: Math.ceil(all.length / size) },
    (_, at) => all.slice(at * size, (at + 1) * size),
  );
}
