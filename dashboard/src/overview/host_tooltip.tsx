import type { RefObject } from "preact";
import { useEffect, useState } from "preact/hooks";
import { livenessText } from "../../../core/base/mod.ts";
import type { OverviewHost } from "../api/types.ts";

interface Hover {
  readonly host: OverviewHost;
  readonly leftPx: number;
}

/** A tooltip with the name of the host under the pointer, because heat map columns are too narrow for names. */
export function HostTooltip({ frame, hosts }: {
  frame: RefObject<HTMLElement | null>;
  hosts: readonly OverviewHost[];
}) {
  const [hover, setHover] = useState<Hover>();
  useEffect(() => {
    const board = frame.current!;
    const move = ({ target, clientX }: PointerEvent) => {
      const strip = (target as Element).closest(".strip")?.getBoundingClientRect();
      const host = strip && hosts[Math.floor((clientX - strip.left) / strip.width * hosts.length)];
      setHover(host && { host, leftPx: clientX - board.getBoundingClientRect().left });
    };
    const leave = () => setHover(undefined);
    board.addEventListener("pointermove", move);
    board.addEventListener("pointerleave", leave);
    return () => {
      board.removeEventListener("pointermove", move);
      board.removeEventListener("pointerleave", leave);
    };
  }, [frame, hosts]);
  if (!hover) return null;
  const { host: { name, liveness, restarting }, leftPx } = hover;
  return (
    <div class="host-tooltip" style={{ left: `${leftPx}px` }} aria-hidden="true">
      <span>
        {name}
        {liveness && ` is ${livenessText(liveness, restarting)}`}
      </span>
    </div>
  );
}
