import { ProblemError } from "../../../base/mod.ts";
import type { Step } from "../../../plan/mod.ts";
import { type FoldedLine, foldLines } from "../../runtime/context/fold_lines.ts";
import { pollUntilFound } from "../../runtime/context/poll_until_found.ts";
import { refusedLog } from "../../runtime/context/refused_log.ts";
import type { BuiltItem } from "../../services/items/built_item.ts";
import type { PluginResolver } from "../../services/packages/plugin_resolver.ts";
import type { EngineContext } from "../engine_context.ts";

/** The number of distinct log lines shown for a failed item, and the number of lines read to find them. */
const linesShown = 10;
const linesRead = 100;
/** After a failed reload, a program logs its return to the old configuration below the cause. */
const outputLinesShown = 20;

/** How long to wait for a failed program's output to reach the journal. */
const journalWaitMs = 2_000;

/** systemd logs this for each process that outlives a failed unit. Each line has another pid, so these lines would displace the cause. */
const killMessage = /: Killing process \d+ \(.*\) with signal \w+\.$/;

/** The position in the log at which the current run began. */
interface LogStart {
  /** The start time, on the monotonic clock. */
  readonly atMs: number;
  /** The log file, and its size at the start. */
  readonly file?: { readonly path: string; readonly sizeBytes: number };
}

/** Reads each item's log from its last requested start or reload, so that errors from earlier runs are not shown. */
export class ItemLogs {
  readonly #context: EngineContext;
  readonly #starts = new Map<string, LogStart>();

  constructor(context: EngineContext) {
    this.#context = context;
  }

  /** Records the log position before a step starts or reloads its item. */
  async begin({ item, do: effect }: Step): Promise<void> {
    const atMs = this.#context.clock.monotonicMs();
    const path = "spawn" in effect ? effect.spawn.logPath : undefined;
    const file = path && { path, sizeBytes: await this.#sizeOf(path) ?? 0 };
    this.#starts.set(item, { atMs, ...(file && { file }) });
  }

  /**
   * Returns the last distinct lines of the program's output, oldest first, or the service manager's messages if there
   * is no output. Throws `AGENT_LOG_REFUSED` if the agent may not read the log.
   */
  async lastLines(
    built: BuiltItem,
    resolver: PluginResolver,
  ): Promise<{ readonly lines: readonly FoldedLine[]; readonly isOwn: boolean }> {
    const { clock, planner } = this.#context;
    // Lines reach the journal after a delay, but appear in a log file immediately.
    const timeoutMs = planner.host.systemd === "none" ? 0 : journalWaitMs;
    const own = () => this.#read(built, resolver, true);
    const lines = await pollUntilFound(own, clock, timeoutMs);
    return lines.length > 0
      ? { lines, isOwn: true }
      : { lines: await this.#read(built, resolver, false), isOwn: false };
  }

  /** Returns the last distinct lines of standard output and error. A proxy's access log, which goes to syslog, would bury them. */
  lastOutput(built: BuiltItem, resolver: PluginResolver): Promise<readonly FoldedLine[]> {
    return this.#read(built, resolver, true, ["_TRANSPORT=stdout"], outputLinesShown);
  }

  keepOnly(items: ReadonlySet<string>): void {
    for (const id of this.#starts.keys()) if (!items.has(id)) this.#starts.delete(id);
  }

  async #read(
    built: BuiltItem,
    resolver: PluginResolver,
    own: boolean,
    journalMatches: readonly string[] = [],
    shown: number = linesShown,
  ): Promise<FoldedLine[]> {
    const { clock, planner, processes } = this.#context;
    const { id } = built.item;
    const start = this.#starts.get(id);
    // Derive the start time from the monotonic clock, because the wall clock may have been set since.
    const sinceMs = start && Math.floor(clock.nowMs() - (clock.monotonicMs() - start.atMs));
    const options = { lines: linesRead, follow: false, own, ...(sinceMs && { sinceMs }) };
    const { responses } = await planner.ask("logs", resolver, [built], options);
    const command = responses.get(id)?.command;
    if (command === undefined) return [];
    const sizeBytes = start?.file && await this.#sizeOf(start.file.path);
    const argv = command.argv[0] === "journalctl"
      ? command.argv.toSpliced(1, 0, ...journalMatches)
      : command.argv;
    const result = await processes.run({ ...command, argv, timeoutMs: 5_000 });
    const refused = refusedLog(command.argv, result, this.#context.host);
    if (refused !== undefined) throw new ProblemError(refused);
    const { stdout } = result;
    const text = start?.file && sizeBytes !== undefined
      ? lastBytes(stdout, sizeBytes - start.file.sizeBytes)
      : stdout;
    const { namespace, service } = built.item;
    const redacted = this.#context.redactors.of({ namespace, service }).text(text);
    return foldLines(
      redacted.split("\n").map((line) => line.trimEnd()).filter((line) =>
        line !== "" && (own || !killMessage.test(line))
      ),
      shown,
    );
  }

  async #sizeOf(path: string): Promise<number | undefined> {
    return (await this.#context.files.stat(path).catch(() => undefined))?.sizeBytes;
  }
}

/** Returns the last `sizeBytes` of a text, or the whole text if the log file has been truncated. */
function lastBytes(text: string, sizeBytes: number): string {
  const bytes = new TextEncoder().encode(text);
  return sizeBytes < 0 || sizeBytes >= bytes.length
    ? text
    : new TextDecoder().decode(bytes.subarray(bytes.length - sizeBytes));
}
