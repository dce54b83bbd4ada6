import { ProblemError } from "../../../base/mod.ts";
import type { Step } from "../../../plan/mod.ts";
import { type FoldedLine, foldLines } from "../../runtime/context/fold_lines.ts";
import { pollUntilFound } from "../../runtime/context/poll_until_found.ts";
import { refusedLog } from "../../runtime/context/refused_log.ts";
import type { BuiltItem } from "../../services/items/built_item.ts";
import type { Realisers } from "../../services/packages/realisers.ts";
import type { EngineContext } from "../engine_context.ts";

/** How many different lines are shown of something that failed, and how many are read for that. */
const linesShown = 10;
const linesRead = 100;

/** How long the program's own lines are awaited of something that failed. */
const journalPatienceMs = 2_000;

/** Where the log of what runs now begins. */
interface LogStart {
  /** When it was started (monotonic). */
  readonly atMs: number;
  /** The file that its log is, and how long that was by then. */
  readonly file?: { readonly path: string; readonly sizeBytes: number };
}

/** The logs of a service's items, each from the last start that was asked for: what was wrong before that is told no more. */
export class ItemLogs {
  readonly #context: EngineContext;
  readonly #starts = new Map<string, LogStart>();

  constructor(context: EngineContext) {
    this.#context = context;
  }

  /** Notes that a step is about to start its item. */
  async begin({ item, do: effect }: Step): Promise<void> {
    const atMs = this.#context.clock.monotonicMs();
    const path = "spawn" in effect ? effect.spawn.logPath : undefined;
    const file = path && { path, sizeBytes: await this.#sizeOf(path) ?? 0 };
    this.#starts.set(item, { atMs, ...(file && { file }) });
  }

  /**
   * Returns the last different lines, oldest first: what the item's program wrote, else what its manager says of it. Fails with
   * `AGENT_LOG_REFUSED` where the agent may not read them.
   */
  async lastLines(
    built: BuiltItem,
    realisers: Realisers,
  ): Promise<{ readonly lines: readonly FoldedLine[]; readonly isOwn: boolean }> {
    const { clock, planner } = this.#context;
    // A journal takes lines in some time after they were written; a file has them at once.
    const patienceMs = planner.host.systemd === "none" ? 0 : journalPatienceMs;
    const own = () => this.#read(built, realisers, true);
    const lines = await pollUntilFound(own, clock, patienceMs);
    return lines.length > 0
      ? { lines, isOwn: true }
      : { lines: await this.#read(built, realisers, false), isOwn: false };
  }

  /** Forgets all items but these. */
  keepOnly(items: ReadonlySet<string>): void {
    for (const id of this.#starts.keys()) if (!items.has(id)) this.#starts.delete(id);
  }

  async #read(built: BuiltItem, realisers: Realisers, own: boolean): Promise<FoldedLine[]> {
    const { clock, planner, processes } = this.#context;
    const { id } = built.item;
    const start = this.#starts.get(id);
    // Where the clock was set since, its time now and how long ago that was still tell when it was.
    const sinceMs = start && Math.floor(clock.nowMs() - (clock.monotonicMs() - start.atMs));
    const options = { lines: linesRead, follow: false, own, ...(sinceMs && { sinceMs }) };
    const { responses } = await planner.ask("logs", realisers, [built], options);
    const command = responses.get(id)?.command;
    if (command === undefined) return [];
    const sizeBytes = start?.file && await this.#sizeOf(start.file.path);
    const result = await processes.run({ ...command, timeoutMs: 5_000 });
    const refused = refusedLog(command.argv, result, this.#context.host);
    if (refused !== undefined) throw new ProblemError(refused);
    const { stdout } = result;
    const text = start?.file && sizeBytes !== undefined
      ? lastBytes(stdout, sizeBytes - start.file.sizeBytes)
      : stdout;
    return foldLines(text.split("\n").map((line) => line.trimEnd()).filter(Boolean), linesShown);
  }

  async #sizeOf(path: string): Promise<number | undefined> {
    return (await this.#context.files.stat(path).catch(() => undefined))?.sizeBytes;
  }
}

/** Returns the end of a text; all of it where the file has become shorter since. */
function lastBytes(text: string, sizeBytes: number): string {
  const bytes = new TextEncoder().encode(text);
  return sizeBytes < 0 || sizeBytes >= bytes.length
    ? text
    : new TextDecoder().decode(bytes.subarray(bytes.length - sizeBytes));
}
