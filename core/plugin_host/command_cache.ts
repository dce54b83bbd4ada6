import { stableJson } from "../base/mod.ts";
import type { Clock, Command, CommandResult } from "../ports/mod.ts";

/**
 * Results expire quickly, because other programs may change the host. The age counts from the command's end, because a slow command
 * would otherwise run again for every plugin call.
 */
const maxAgeMs = 2_000;
const entriesMax = 64;

interface CachedResult {
  readonly argv: readonly string[];
  readonly result: CommandResult;
  readonly endedMs: number;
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

  /** Returns a new cache with the successful results that the caller knows to be still true. */
  renewed(isCurrent: (argv: readonly string[]) => boolean): CommandCache {
    const cache = new CommandCache(this.clock);
    const endedMs = this.clock.monotonicMs();
    for (const [key, each] of this.#results) {
      if (each.result.exit === 0 && isCurrent(each.argv)) {
        cache.#results.set(key, { ...each, endedMs });
      }
    }
    return cache;
  }

  /** Returns a cached result, or calls `run`. A plugin call that repeats a command wants a new result, and gets one. */
  async resultOf(
    command: Command,
    call: object,
    run: () => Promise<CommandResult>,
  ): Promise<CommandResult> {
    const { argv, cwd = "", env = {}, stdin } = command;
    if (stdin !== undefined) return await run();
    const key = stableJson([argv, cwd, env]);
    const nowMs = this.clock.monotonicMs();
    const cached = this.#results.get(key);
    if (cached && nowMs - cached.endedMs <= maxAgeMs && !cached.readers.has(call)) {
      cached.readers.add(call);
      return cached.result;
    }
    this.#results.delete(key);
    const result = await run();
    if (result.failure === undefined && this.#results.size < entriesMax) {
      const endedMs = this.clock.monotonicMs();
      this.#results.set(key, { argv, result, endedMs, readers: new WeakSet([call]) });
    }
    return result;
  }
}
