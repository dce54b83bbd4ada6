import { formatServiceRef, type Problem, sameJson, type ServiceRef } from "../../../base/mod.ts";
import type { Step } from "../../../plan/mod.ts";
import type { ItemResponse } from "../../../plugin/mod.ts";
import { CommandCache } from "../../../plugin_host/mod.ts";
import type { Clock, UnitWatch } from "../../../ports/mod.ts";

/** Cached responses expire quickly, because the host may change. */
const ttlMs = 2_000;

const servicesMax = 16;

/** `systemctl show` takes 4 ms for each unit. A smaller query is repeated, because it also finds changes that systemd does not signal. */
const trustedUnitsMin = 16;

interface CacheEntry {
  readonly query: unknown;
  readonly answers: PluginResponses;
  readonly isOnce: boolean;
  readonly atMs: number;
}

/**
 * Caches plugin responses, so that the reconcile pass after a deploy can reuse the responses from the draft.
 *
 * Entries are invalidated when a step runs for the service or the host changes. The pass's next round calls the plugins
 * again, which corrects any stale response.
 */
export class PluginResponseCache {
  readonly #clock: Pick<Clock, "monotonicMs">;
  readonly #services = new Map<string, readonly CacheEntry[]>();
  #draft: { readonly key: string; readonly commands: CommandCache } | undefined;
  /** The commands of each service's last observation, unless a step has run or a unit has changed since it began. */
  readonly #observed = new Map<string, CommandCache>();

  constructor(
    clock: Pick<Clock, "monotonicMs">,
    private readonly units: Pick<UnitWatch, "isSubscribed"> = {},
    /** Queries include the count, so that the pass after an upgrade gets no response from the earlier code. */
    readonly plugins: { readonly upgradeCount: number } = { upgradeCount: 0 },
  ) {
    this.#clock = clock;
  }

  /** The number of entries, including expired entries. */
  get size(): number {
    return [...this.#services.values()].reduce((sum, entries) => sum + entries.length, 0);
  }

  /** Caches responses under `query`, which is compared as JSON. An entry with `isOnce` is returned only once. */
  store(
    ref: ServiceRef,
    query: unknown,
    answers: PluginResponses,
    { isOnce }: { readonly isOnce: boolean },
  ): void {
    const key = formatServiceRef(ref);
    const entries = this.#fresh(key).filter((each) => !sameJson(each.query, query));
    this.#services.delete(key);
    const atMs = this.#clock.monotonicMs();
    this.#services.set(key, [...entries, { query, answers, isOnce, atMs }]);
    const [oldest] = this.#services.keys();
    if (this.#services.size > servicesMax) this.#services.delete(oldest);
  }

  find(ref: ServiceRef, query: unknown): PluginResponses | undefined {
    const key = formatServiceRef(ref);
    const entries = this.#fresh(key);
    const found = entries.find((each) => sameJson(each.query, query));
    if (found?.isOnce) this.#services.set(key, entries.filter((each) => each !== found));
    return found?.answers;
  }

  /** Returns an empty cache for the commands of an observation. */
  observationCommands(ref: ServiceRef, itemCount: number): CommandCache {
    const commands = new CommandCache(this.#clock);
    if (itemCount >= trustedUnitsMin) this.#observed.set(formatServiceRef(ref), commands);
    return commands;
  }

  /** Returns a cache for the commands that a draft runs, with the known unit states. Only the latest draft's cache is kept. */
  draftCommands(ref: ServiceRef): CommandCache {
    const key = formatServiceRef(ref);
    const observed = this.units.isSubscribed ? this.#observed.get(key) : undefined;
    this.#draft = {
      key,
      commands: observed?.renewed(isLargeUnitQuery) ?? new CommandCache(this.#clock),
    };
    return this.#draft.commands;
  }

  /** Removes and returns the command results of the service's draft. */
  takeCommands(ref: ServiceRef): CommandCache | undefined {
    if (this.#draft?.key !== formatServiceRef(ref)) return undefined;
    const { commands } = this.#draft;
    this.#draft = undefined;
    return commands;
  }

  #fresh(key: string): readonly CacheEntry[] {
    const nowMs = this.#clock.monotonicMs();
    return (this.#services.get(key) ?? []).filter(({ atMs }) => nowMs - atMs <= ttlMs);
  }

  /** Invalidates the entries of a service, or all entries if `ref` is absent. */
  forget(ref?: ServiceRef): void {
    if (!ref || this.#draft?.key === formatServiceRef(ref)) this.#draft = undefined;
    for (const entries of [this.#services, this.#observed]) {
      if (ref) entries.delete(formatServiceRef(ref));
      else entries.clear();
    }
  }
}

function isLargeUnitQuery(argv: readonly string[]): boolean {
  return argv[0] === "systemctl" && argv.includes("show") &&
    argv.length - argv.indexOf("--") > trustedUnitsMin;
}

/** The plugin responses for a set of items. */
export interface PluginResponses {
  readonly responses: ReadonlyMap<string, ItemResponse>;
  readonly steps: readonly Step[];
  /** The errors of failed plugin calls, by item. */
  readonly problems: ReadonlyMap<string, Problem>;
}
