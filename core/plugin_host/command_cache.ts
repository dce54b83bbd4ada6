import { stableJson } from "../base/mod.ts";
import type { Clock, Command, CommandResult } from "../ports/mod.ts";

/** Results expire quickly, because other programs may change the host. */
const maxAgeMs = 2_000;
const entriesMax = 64;

interface CachedResult {
  readonly result: CommandResult;
  readonly startedMs: number;
  /** The plugin calls that have received the result. */
  readonly readers: WeakSet<object>;
}

/**
 * Shares the results of read-only commands between consecutive plugin calls. The owner must discard the cache when it
 * changes the host.
 */
export class CommandCache {
  readonly #results = new Map<string, CachedResult>();

  constructor(private readonly clock: Pick<Clock, "monotonicMs">) {}

  /** Returns a cached result, or calls `run`. A plugin call that repeats a command wants a new result, and gets one. */
  async resultOf(
    command: Command,
    call: object,
    run: () => Promise<CommandResult>,
  ): Promise<CommandResult> {
    const { argv, cwd = "", env = {}, stdin } = command;
    if (stdin !== undefined) return await run();
    const key = stableJson([argv, cwd, env]);
    const startedMs = this.clock.monotonicMs();
    const cached = this.#results.get(key);
    if (cached && startedMs - cached.startedMs <= maxAgeMs && !cached.readers.has(call)) {
      cached.readers.add(call);
      return cached.result;
    }
    this.#results.delete(key);
    const result = await run();
    if (result.failure === undefined && this.#results.size < entriesMax) {
      this.#results.set(key, { result, startedMs, readers: new WeakSet([call]) });
    }
    return result;
  }
}
