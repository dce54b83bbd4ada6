import type { ComponentChildren } from "preact";
import { useContext } from "preact/hooks";
import { AppContext } from "../app_context.ts";

/**
 * A button that opens a change panel. It is hidden from read-only users, and disabled while the agent is unreachable or
 * isolated.
 */
export function ActionButton({ isActive, isQuiet, hotkey, press, children }: {
  isActive?: boolean;
  isQuiet?: boolean;
  /** The button's keyboard shortcut; see `shortcuts.ts`. */
  hotkey?: string;
  press(): void;
  children: ComponentChildren;
}) {
  const { canAct, offers } = useContext(AppContext);
  if (!offers("operator")) return null;
  return (
    <button
      type="button"
      class={`button ${isQuiet ? "quiet" : ""} ${isActive ? "on" : ""}`}
      disabled={!canAct}
      data-hotkey={hotkey}
      {...isActive !== undefined && { "aria-pressed": isActive }}
      onClick={press}
    >
      {children}
    </button>
  );
}
