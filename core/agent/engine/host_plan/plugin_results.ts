/**
 * Owns all cached results of plugins. Callers report what has happened with `invalidate`, and only the table `discarded` decides
 * which results that makes stale.
 */
import { formatServiceRef, sameJson, type ServiceRef } from "../../../base/mod.ts";
import { CommandCache } from "../../../plugin_host/mod.ts";
import type { Clock, UnitWatch } from "../../../ports/mod.ts";
import type { PluginResponses } from "./plugin_responses.ts";
import { SettledResponses } from "./settled_responses.ts";

/** Cached responses expire quickly, because the host may change. */
const ttlMs = 2_000;

const servicesMax = 16;

/** `systemctl show` takes 4 ms for each unit. A smaller query is repeated, because it also finds changes that systemd does not signal. */
const trustedUnitsMin = 16;

/** The results that pass between a deploy's draft and a pass. */
const draft = ["responses", "draftCommands", "unitStates"] as const;

type ResultKind = typeof draft[number] | "passCommands" | "settled";

const discarded = {
  /** Reported before and after a plan, because a deploy may draft while the steps run. */
  "plan": [...draft, "passCommands"],
  /** A step of a package or a script can change anything on the host. */
  "step": ["settled"],
  /** A background command or a job has ended. */
  "command-ended": [...draft, "settled"],
  /** Any unit of the host has changed. */
  "unit": draft,
  /** A unit of the service has changed between two passes. */
  "service-unit": ["settled"],
  /** The pass for a new generation is the pass that reuses the draft. */
  "generation": ["settled"],
  "failure": ["settled"],
  "health": ["settled"],
  "resync": ["settled"],
  "pass-ended": ["passCommands"],
  "service-removed": [...draft, "passCommands", "settled"],
  "peer-addresses": [...draft, "settled"],
  "host-address": ["settled"],
  "run-output": [...draft, "settled"],
  "certificate": ["settled"],
  "confinement": ["settled"],
  "firewall": ["settled"],
  "identity": ["settled"],
  "image": ["settled"],
  "move": ["settled"],
  "plugins": ["settled"],
  "secret": ["settled"],
  "time-zone": ["settled"],
  // These reasons only continue a release, and say nothing about this host.
  "rolling-update": [],
  "sites": [],
} satisfies Record<string, readonly ResultKind[]>;

/** `item` names a program, port or network whose step has run or whose unit has changed. It affects only that item and the networks. */
export type InvalidationCause = keyof typeof discarded | { readonly item: string };

interface CacheEntry {
  readonly query: unknown;
  readonly answers: PluginResponses;
  readonly isOnce: boolean;
  readonly atMs: number;
}

export class PluginResults {
  /** Each kind of result, by service. */
  readonly #results = {
    /** The responses of a draft, which the following pass reuses. The pass's next round corrects a stale response. */
    responses: new Map<string, readonly CacheEntry[]>(),
    /** The commands of the host's latest draft. */
    draftCommands: new Map<string, CommandCache>(),
    /** The commands of the last large observation. */
    unitStates: new Map<string, CommandCache>(),
    /** The commands since the running pass's latest observation. */
    passCommands: new Map<string, CommandCache>(),
    settled: new Map<string, SettledResponses>(),
  } satisfies Record<ResultKind, unknown>;

  constructor(
    private readonly clock: Pick<Clock, "monotonicMs">,
    private readonly units: Pick<UnitWatch, "isSubscribed"> = {},
    /** Queries include the count, so that the pass after an upgrade gets no response from the earlier code. */
    readonly plugins: { readonly upgradeCount: number } = { upgradeCount: 0 },
  ) {}

  /** Discards the results that the cause makes stale, for one service or for all. */
  invalidate(cause: InvalidationCause, ref: ServiceRef | "all"): void {
    const key = ref === "all" ? undefined : formatServiceRef(ref);
    if (typeof cause === "object") {
      const { settled } = this.#results;
      const affected = key === undefined ? settled.values() : [settled.get(key)];
      for (const each of affected) each?.forget(cause.item);
      return;
    }
    for (const kind of discarded[cause]) {
      if (key === undefined) this.#results[kind].clear();
      else this.#results[kind].delete(key);
    }
  }

  /** The number of cached responses, including expired responses. */
  get size(): number {
    return this.#results.responses.values().reduce((sum, entries) => sum + entries.length, 0);
  }

  /** Caches responses under `query`, which is compared as JSON. An entry with `isOnce` is returned only once. */
  store(
    ref: ServiceRef,
    query: unknown,
    answers: PluginResponses,
    { isOnce }: { readonly isOnce: boolean },
  ): void {
    const key = formatServiceRef(ref), { responses } = this.#results;
    const entries = this.#fresh(key).filter((each) => !sameJson(each.query, query));
    responses.delete(key);
    responses.set(key, [...entries, { query, answers, isOnce, atMs: this.clock.monotonicMs() }]);
    const [oldest] = responses.keys();
    if (responses.size > servicesMax) responses.delete(oldest);
  }

  find(ref: ServiceRef, query: unknown): PluginResponses | undefined {
    const key = formatServiceRef(ref);
    const entries = this.#fresh(key);
    const found = entries.find((each) => sameJson(each.query, query));
    if (found?.isOnce) this.#results.responses.set(key, entries.filter((each) => each !== found));
    return found?.answers;
  }

  /** Get the result for each plugin call, because an invalidation replaces it. */
  settled(ref: ServiceRef): SettledResponses {
    const create = () => new SettledResponses();
    return this.#results.settled.getOrInsertComputed(formatServiceRef(ref), create);
  }

  /** Returns a cache for the commands that a draft runs, with the known unit states. */
  draftCommands(ref: ServiceRef): CommandCache {
    const key = formatServiceRef(ref), { draftCommands, unitStates } = this.#results;
    const known = this.units.isSubscribed ? unitStates.get(key) : undefined;
    draftCommands.clear();
    return draftCommands.getOrInsert(
      key,
      known?.renewed(isLargeUnitQuery) ?? new CommandCache(this.clock),
    );
  }

  /** Returns the cache for the commands of an observation. It is empty, unless the pass's first observation follows a draft. */
  observationCommands(ref: ServiceRef, itemCount: number, isFirst = false): CommandCache {
    if (itemCount === 0) return new CommandCache(this.clock);
    const key = formatServiceRef(ref), { passCommands, unitStates } = this.#results;
    const drafted = isFirst ? this.#takeDraftCommands(key) : undefined;
    const commands = drafted ?? new CommandCache(this.clock);
    passCommands.set(key, commands);
    if (!drafted && itemCount >= trustedUnitsMin) unitStates.set(key, commands);
    return commands;
  }

  /** Returns the cache for the commands that a pass runs while it plans. */
  passCommands(ref: ServiceRef): CommandCache {
    const create = (key: string) => this.#takeDraftCommands(key) ?? new CommandCache(this.clock);
    return this.#results.passCommands.getOrInsertComputed(formatServiceRef(ref), create);
  }

  #takeDraftCommands(key: string): CommandCache | undefined {
    const commands = this.#results.draftCommands.get(key);
    this.#results.draftCommands.delete(key);
    return commands;
  }

  #fresh(key: string): readonly CacheEntry[] {
    const nowMs = this.clock.monotonicMs();
    return (this.#results.responses.get(key) ?? []).filter(({ atMs }) => nowMs - atMs <= ttlMs);
  }
}

function isLargeUnitQuery(argv: readonly string[]): boolean {
  return argv[0] === "systemctl" && argv.includes("show") &&
    argv.length - argv.indexOf("--") > trustedUnitsMin;
}
