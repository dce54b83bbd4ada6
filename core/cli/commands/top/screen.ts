import type { ClusterOverview } from "../../../api/mod.ts";
import { lineWidth, type Paint, painter } from "../../render/terminal/style.ts";
import type { CliEnvironment } from "../../environment.ts";
import { aboveMax, drawFrame, type Size } from "./frame.ts";
import type { Key } from "./keys.ts";
import { rowsOf, type TopRow } from "./rows.ts";
import { initialView, press, type TopView } from "./view.ts";

/** The screen of `khutulun top`. It holds the latest cluster data, the user's view state and the last drawn frame. */
export class TopScreen {
  readonly paint: Paint;
  readonly #env: CliEnvironment;
  #view: TopView = initialView;
  #board: ClusterOverview;
  #detail: readonly string[] | undefined;
  #note: string | undefined;
  #drawn = "";

  constructor(env: CliEnvironment, board: ClusterOverview) {
    this.#env = env;
    this.#board = board;
    this.paint = painter(env, env.stdout);
  }

  /** The row whose detail view is open. */
  get opened(): TopRow | undefined {
    return this.#view.opened?.row;
  }

  get size(): Size {
    return { rows: this.#env.stdout.rows(), columns: lineWidth(this.#env, this.#env.stdout) };
  }

  showBoard(board: ClusterOverview): void {
    this.#board = board;
    this.draw();
  }

  /** Shows a row's details, unless the user has closed the row in the meantime. */
  showDetail(row: TopRow, lines: readonly string[]): void {
    if (this.opened?.key !== row.key) return;
    this.#detail = lines;
    this.draw();
  }

  /** Sets the warning about stale data, or clears it with `undefined`. */
  setWarning(note: string | undefined): void {
    this.#note = note;
    this.draw();
  }

  /** Handles a key press. Returns false if the key quits. */
  handleKey(key: Key): boolean {
    const before = this.opened?.key;
    const rows = rowsOf(this.#board, this.#view.filter);
    const view = press(this.#view, key, rows, aboveMax(this.#detail ?? [], this.size));
    if (view === undefined) return false;
    this.#view = view;
    if (this.opened?.key !== before) this.#detail = undefined;
    this.draw();
    return true;
  }

  /** Overwrites the previous frame without clearing the screen first, to avoid flicker. */
  draw(): void {
    const scene = {
      board: this.#board,
      view: this.#view,
      detail: this.#detail,
      note: this.#note,
      nowMs: this.#env.nowMs(),
    };
    const lines = drawFrame(scene, this.size, this.paint);
    const text = `\x1b[H${lines.map((line) => `${line}\x1b[K`).join("\r\n")}\x1b[J`;
    if (text === this.#drawn) return;
    this.#drawn = text;
    this.#env.stdout.writeBytes(new TextEncoder().encode(text));
  }

  /** Forces a full redraw, after the terminal was resized. */
  redraw(): void {
    this.#drawn = "";
    this.draw();
  }
}
