import type { Key } from "./keys.ts";
import { selectableRows, type TopRow, type TopRows } from "./rows.ts";

/** The user's view state: selection, filter and open row. */
export interface TopView {
  /** The key of the selected row. If that row no longer exists, the first row is selected. */
  readonly selected?: string;
  readonly filter: string;
  /** Whether the user is typing the filter. */
  readonly isTyping: boolean;
  /** The row whose detail view is open, and the view's scroll offset. */
  readonly opened?: { readonly row: TopRow; readonly above: number };
}

export const initialView: TopView = { filter: "", isTyping: false };

/** The number of rows that Page Up and Page Down move. */
const pageRows = 10;

const moves: Partial<Record<Key["is"], number>> = {
  up: -1,
  down: 1,
  pageUp: -pageRows,
  pageDown: pageRows,
  first: -Infinity,
  last: Infinity,
};
const letters: Readonly<Record<string, number>> = { k: -1, j: 1, g: -Infinity, G: Infinity };

/**
 * Returns the view state after a key press, or `undefined` if the key quits.
 *
 * @param aboveMax The maximum scroll offset of the detail view.
 */
export function press(
  view: TopView,
  key: Key,
  rows: TopRows,
  aboveMax = 0,
): TopView | undefined {
  if (key.is === "interrupt") return undefined;
  if (view.isTyping) return typeFilter(view, key);
  const text = key.is === "character" ? key.text : "";
  const step = moves[key.is] ?? letters[text];
  const { opened, ...rest } = view;
  if (opened !== undefined) {
    if (step !== undefined) {
      const above = Math.min(Math.max(opened.above + step, 0), aboveMax);
      return { ...view, opened: { ...opened, above } };
    }
    return ["escape", "enter"].includes(key.is) || text === "q" ? rest : view;
  }
  if (text === "q") return undefined;
  if (text === "/") return { ...view, isTyping: true };
  if (key.is === "escape") return { ...view, filter: "" };
  const all = selectableRows(rows);
  if (all.length === 0) return view;
  const at = selectedIndex(view, all);
  if (key.is === "enter") {
    return { ...view, selected: all[at].key, opened: { row: all[at], above: 0 } };
  }
  if (step === undefined) return view;
  return { ...view, selected: all[Math.min(Math.max(at + step, 0), all.length - 1)].key };
}

/** Returns the index of the selected row. */
export function selectedIndex({ selected: chosen }: TopView, all: readonly TopRow[]): number {
  return Math.max(0, all.findIndex(({ key }) => key === chosen));
}

function typeFilter(view: TopView, key: Key): TopView {
  const { filter } = view;
  if (key.is === "character") return { ...view, filter: filter + key.text };
  if (key.is === "erase") return { ...view, filter: [...filter].slice(0, -1).join("") };
  if (key.is === "clear") return { ...view, filter: "" };
  if (key.is === "escape") return { ...view, filter: "", isTyping: false };
  return key.is === "enter" ? { ...view, isTyping: false } : view;
}
