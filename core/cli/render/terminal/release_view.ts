import type { Progress } from "../../../api/mod.ts";
import { formatDurationMs, visibleLine } from "../../../base/mod.ts";
import type { CliEnvironment } from "../../environment.ts";
import { LiveText } from "./live_text.ts";
import { painter } from "./style.ts";

export type ReleaseRow = NonNullable<Progress["rows"]>[number];

/** After this long without output, a pipe gets a line about the wait. The interval doubles each time. */
const firstQuietMs = 30_000;

const styles = {
  idle: "dim",
  working: "dim",
  blocked: "yellow",
  done: "green",
  failed: "red",
} as const;

/**
 * Shows one line for each build, job and replica on stderr. A line is printed when its work has ended. Below those lines, a
 * terminal shows the work in progress.
 */
export class ReleaseView {
  readonly #rows = new Map<string, ReleaseRow>();
  /** The text of the last printed line, by row. */
  readonly #printed = new Map<string, string>();
  /** The latest step of each instance on the agent's own host. */
  readonly #steps = new Map<string, string>();
  readonly #live: LiveText | undefined;
  readonly #widths = { name: 0, host: 0 };
  #printedMs: number;
  #quietMs = firstQuietMs;

  /** @param planned The instances that the plan changes. Other instances are shown only if their status changes. */
  constructor(private readonly env: CliEnvironment, private readonly planned: ReadonlySet<string>) {
    const canRedraw = env.stderr.isTerminal && env.variable("TERM") !== "dumb";
    this.#live = canRedraw ? new LiveText(env, env.stderr) : undefined;
    this.#printedMs = env.monotonicMs();
  }

  update(rows: readonly ReleaseRow[]): void {
    for (const row of rows) {
      this.#rows.set(row.key, row);
      this.#steps.delete(row.name);
      // Leave room for a later "build web" below "web-0".
      this.#widths.name = Math.max(
        this.#widths.name,
        row.kind === "build" ? 0 : row.name.length + 4,
      );
      this.#widths.host = Math.max(this.#widths.host, row.host.length);
    }
    for (const row of rows) {
      if (hasEnded(row) || row.state === "blocked" && !this.#live) this.#printRow(row);
    }
    const [waiting] = this.#openRows();
    if (waiting && !this.#live && this.env.monotonicMs() - this.#printedMs >= this.#quietMs) {
      this.#quietMs *= 2;
      this.print(this.#format(waiting));
    }
    this.#redraw();
  }

  showStep(item: string, message: string): void {
    this.#steps.set(item, message);
    this.#redraw();
  }

  /** Prints a line above the work in progress. */
  print(line: string): void {
    this.clear();
    this.env.stderr.write(`${line}\n`);
    this.#printedMs = this.env.monotonicMs();
  }

  /** Prints the planned replicas whose change was too quick to be seen, or needed no restart. */
  complete(): void {
    for (const row of this.#openRows()) {
      if (row.kind === "replica" && row.state === "idle") this.#printRow({ ...row, state: "done" });
    }
  }

  clear(): void {
    this.#live?.show("");
  }

  #printRow(row: ReleaseRow): void {
    if (this.#printed.get(row.key) === row.text) return;
    this.#printed.set(row.key, row.text);
    this.print(this.#format(row));
  }

  /** Returns the rows that have not ended, in the order of a release. */
  #openRows(): ReleaseRow[] {
    const rows = [...this.#rows.values()].filter((row) =>
      row.state === "idle"
        ? this.planned.has(row.name) && !this.#printed.has(row.key)
        : !hasEnded(row)
    );
    return ["build", "job", "replica"].flatMap((kind) => rows.filter((row) => row.kind === kind));
  }

  #redraw(): void {
    this.#live?.show(this.#openRows().map((row) => `${this.#format(row)}\n`).join(""));
  }

  #format(row: ReleaseRow): string {
    const { host, kind, name, state, text, tookMs } = row;
    const title = kind === "build" ? `build ${name}` : name;
    const start = `${title.padEnd(this.#widths.name)}  ${host.padEnd(this.#widths.host)}  `;
    const time = tookMs === undefined
      ? `after ${formatDurationMs(this.env.monotonicMs())}`
      : `in ${formatDurationMs(tookMs)}`;
    const status = hasEnded(row)
      ? `${text} ${time}`
      : state === "idle" && this.#steps.get(name) || text;
    return visibleLine(start) +
      painter(this.env, this.env.stderr)(styles[state], visibleLine(status));
  }
}

export function hasEnded({ state }: ReleaseRow): boolean {
  return state === "done" || state === "failed";
}
