import { type Problem, problem } from "../../../../base/mod.ts";
import type { EngineContext } from "../../engine_context.ts";
import type { Finding } from "../observations.ts";
import type { PassMemory, PassSubject } from "../pass_types.ts";
import type { Turns } from "./turns.ts";

/** How long what has no health check may not be ready while an update waits for it. */
const ailingDefaultMs = 60_000;

/** What a pass has found out that a change may be taken back for. */
export interface SetbackFacts {
  readonly generation: number;
  readonly findings: ReadonlyMap<string, Finding>;
  readonly problems: ReadonlyMap<string, Problem>;
  /** Items that serve on as an older generation wants them, and why. */
  readonly outdated: ReadonlyMap<string, unknown>;
  /** How long an instance may take to be ready, where its health check says so. */
  readonly startMsOf: (id: string) => number | undefined;
}

/** What was ready in its new form and no longer is. */
interface Ailing {
  readonly item: string;
  readonly why?: string;
  /** How long it may still be so. */
  readonly waitMs: number;
}

/**
 * Finds the instance because of which a change of the service is to be taken back: one that the change concerns, and that
 * failed, or was ready in its new form and does not stay so.
 */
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

  /** Takes the change back where there is reason to. Returns the problem that tells of it, or when to look again. */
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
   * Finds what was ready in its new form and no longer is, while others wait for their turn: where that lasts as long as it may
   * take to start, it counts as failed, for the update would never end.
   */
  #findAiling(): Ailing | undefined {
    const { generation, findings, outdated, startMsOf } = this.#facts;
    const { ailingSince } = this.#memory;
    const nowMs = this.#context.clock.monotonicMs();
    let soonest: Ailing | undefined;
    for (const [item, { busy, phase, why }] of findings) {
      const key = `${generation} ${item}`;
      // What is busy still has its old form.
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

  /** Returns since when an item has ailed in the generation before, where a program has made this one in the middle of the update. */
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
