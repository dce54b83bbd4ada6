import type { ComponentChildren } from "preact";
import { useEffect, useRef } from "preact/hooks";

/** An overflow menu for rarely used actions. It closes on Escape and on any click outside its toggle. */
export function OverflowMenu({ children }: { children: ComponentChildren }) {
  const frame = useRef<HTMLDetailsElement>(null);
  useEffect(() => {
    const close = () => frame.current?.removeAttribute("open");
    const press = ({ target }: MouseEvent) => {
      const isButton = (target as Element).closest("summary") !== null;
      if (!frame.current?.contains(target as Node) || !isButton) close();
    };
    document.addEventListener("click", press);
    return () => document.removeEventListener("click", press);
  }, []);
  const escape = (event: KeyboardEvent) => {
    if (event.key !== "Escape" || !frame.current?.open) return;
    event.stopPropagation();
    frame.current.removeAttribute("open");
    frame.current.querySelector("summary")!.focus();
  };
  return (
    <details class="overflow-menu" ref={frame} onKeyDown={escape}>
      <summary class="button quiet" aria-label="More actions" title="More actions">⋯</summary>
      <div>{children}</div>
    </details>
  );
}
