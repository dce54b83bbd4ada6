import { type Problem, problem } from "../../../../base/mod.ts";
import type { EngineContext } from "../../engine_context.ts";
import type { Finding } from "../observations.ts";
import type { PassMemory, PassSubject } from "../pass_types.ts";
import type { Turns } from "./turns.ts";

/** How long an updated instance without a health check may be unready before the update is rolled back. */
const ailingDefaultMs = 60_000;

/** The results of a pass that can trigger a rollback. */
export interface SetbackFacts {
  readonly generation: number;
  readonly findings: ReadonlyMap<string, Finding>;
  readonly problems: ReadonlyMap<string, Problem>;
  /** Items that still run an older generation. */
  readonly outdated: ReadonlyMap<string, unknown>;
  /** Returns the start timeout from an instance's health check. */
  readonly startMsOf: (id: string) => number | undefined;
}

/** An updated instance that is not ready. */
interface Ailing {
  readonly item: string;
  readonly why?: string;
  /** The time left before the instance counts as failed. */
  readonly waitMs: number;
}

/** Triggers a rollback if an instance that an update has changed fails or does not stay ready. */
export class Setbacks {
  readonly #context: EngineContext;
  readonly #subject: PassSubject;
  readonly #memory: PassMemory;
  readonly #turns: Turns;
  readonly #facts: SetbackFacts;

  constructor(
    context: EngineContext,
    subject: PassSubject,
    memory: PassMemory,
    turns: Turns,
    facts: SetbackFacts,
  ) {
    this.#context = context;
    this.#subject = subject;
    this.#memory = memory;
    this.#turns = turns;
    this.#facts = facts;
  }

  /** Rolls back if necessary. Returns the problem that reports the rollback, and the delay until the next check. */
  async takeBack(): Promise<{ readonly problem?: Problem; readonly againMs?: number }> {
    const ailing = this.#findAiling();
    const failed = this.#findFailed() ??
      (ailing && ailing.waitMs <= 0 ? this.#tell(ailing) : undefined);
    const againMs = ailing && ailing.waitMs > 0 ? ailing.waitMs : undefined;
    const { previous } = this.#subject.state.graph!.spec;
    const isAny = failed !== undefined &&
      (previous !== undefined || this.#turns.hasOthersWaiting(failed.item, this.#facts.outdated));
    if (!isAny) return { againMs };
    return { problem: await this.#memory.rollBack(this.#facts.generation, failed), againMs };
  }

  #findFailed(): { readonly item: string; readonly problem: Problem } | undefined {
    for (const [item, problem] of this.#facts.problems) {
      const isOfChange = this.#isOnTrial(item) ||
        this.#turns.hasOthersWaiting(item, this.#facts.outdated);
      if (isOfChange && this.#turns.ruleOf(item)?.rollback) return { item, problem };
    }
    return undefined;
  }

  /**
   * Finds the unready updated instance whose start timeout expires first. That instance then counts as failed, because
   * it would block the rolling update forever.
   */
  #findAiling(): Ailing | undefined {
    const { generation, findings, outdated, startMsOf } = this.#facts;
    const { ailingSince } = this.#memory;
    const nowMs = this.#context.clock.monotonicMs();
    let soonest: Ailing | undefined;
    for (const [item, { busy, phase, why }] of findings) {
      const key = `${generation} ${item}`;
      // An item with a running background command has not been updated yet.
      const isAiling = busy === undefined && (phase === "degraded" || phase === "starting") &&
        (this.#isOnTrial(item) || this.#turns.hasOthersWaiting(item, outdated, true)) &&
        this.#turns.ruleOf(item)?.rollback;
      if (!isAiling) {
        ailingSince.delete(key);
        continue;
      }
      const since = ailingSince.get(key) ?? this.#ailedBefore(item) ?? nowMs;
      ailingSince.set(key, since);
      const waitMs = since + (startMsOf(item) ?? ailingDefaultMs) - nowMs;
      if (waitMs < (soonest?.waitMs ?? Infinity)) soonest = { item, why, waitMs };
    }
    return soonest;
  }

  /**
   * Returns when an item became unhealthy in the previous generation, if the agent wrote this generation mid-update.
   */
  #ailedBefore(item: string): number | undefined {
    if (this.#subject.state.graph!.spec.trial === undefined) return undefined;
    return [...this.#memory.ailingSince].findLast(([key]) => key.endsWith(` ${item}`))?.[1];
  }

  #isOnTrial(id: string): boolean {
    return this.#memory.trials.isOn(id, this.#turns.request);
  }

  #tell({ item, why }: Ailing): { readonly item: string; readonly problem: Problem } {
    const found = problem("AGENT_NOT_READY", {
      what: `Instance "${item}" was ready after the update, but did not stay ready`,
      where: { host: this.#context.options.hostName, subject: item },
      why,
    });
    return { item, problem: found };
  }
}
