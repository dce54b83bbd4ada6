import type { CliEnvironment, TextOutput } from "../../environment.ts";
import { formatCount } from "../count.ts";
import { widthOf } from "../table/fit_widths.ts";
import { lineWidth } from "./style.ts";

// deno-lint-ignore no-control-regex -- colours begin with one
const colour = /\x1b\[[\d;]*m/g;

/** A block of terminal text that is redrawn in place when it changes. Earlier output stays above the block. */
export class LiveText {
  readonly #env: CliEnvironment;
  readonly #output: TextOutput;
  #drawn: readonly string[] = [];

  constructor(env: CliEnvironment, output: TextOutput = env.stdout) {
    this.#env = env;
    this.#output = output;
  }

  /** Whether the whole text fits on the screen. */
  fits(text: string): boolean {
    const output = this.#output;
    return heightOf(linesOf(text), lineWidth(this.#env, output)) <= output.rows() - 1;
  }

  show(text: string): void {
    const output = this.#output;
    const columns = lineWidth(this.#env, output);
    const lines = truncate(linesOf(text), columns, output.rows() - 1);
    if (lines.join("\n") === this.#drawn.join("\n")) return;
    // Recompute the height, because a terminal that was narrowed has rewrapped its lines.
    const up = heightOf(this.#drawn, columns);
    // Write bytes, because `write` escapes control sequences.
    output.writeBytes(new TextEncoder().encode(`${up > 0 ? `\x1b[${up}A` : ""}\r\x1b[J`));
    output.write(lines.map((line) => `${line}\n`).join(""));
    this.#drawn = lines;
  }
}

function linesOf(text: string): readonly string[] {
  return text.split("\n").slice(0, -1);
}

/** Truncates lines to the terminal's height, and ends with the number of omitted lines. */
function truncate(lines: readonly string[], columns: number, rows: number): readonly string[] {
  if (heightOf(lines, columns) <= rows) return lines;
  let shown = lines.length - 1;
  while (shown > 1 && heightOf(lines.slice(0, shown), columns) >= rows) shown--;
  return [...lines.slice(0, shown), `… and ${formatCount(lines.length - shown, "more line")}`];
}

function heightOf(lines: readonly string[], columns: number): number {
  return lines.reduce(
    (sum, line) => sum + Math.max(1, Math.ceil(widthOf(line.replaceAll(colour, "")) / columns)),
    0,
  );
}
