import { formatServiceRef, type Problem, sameJson, type ServiceRef } from "../../../base/mod.ts";
import type { Step } from "../../../plan/mod.ts";
import type { ItemResponse } from "../../../plugin/mod.ts";
import type { Clock } from "../../../ports/mod.ts";

/** What was asked before is asked anew after so long: the host may be another by then. */
const recentMs = 2_000;

/** Of how many services answers are kept at the same time. */
const servicesMax = 16;

interface Kept {
  readonly question: unknown;
  readonly answers: Answers;
  readonly isOnce: boolean;
  readonly atMs: number;
}

/**
 * What plugins answered a moment ago, to the same questions about the same items: a draft asks what a host would do, and the
 * pass that carries it out asks that again.
 *
 * It is forgotten once a step was carried out for the service, or anything on the host has changed. What is wrong with it
 * all the same is put right by the pass's next round, which asks the plugins.
 */
export class RecentAnswers {
  readonly #clock: Pick<Clock, "monotonicMs">;
  readonly #services = new Map<string, readonly Kept[]>();

  constructor(clock: Pick<Clock, "monotonicMs">) {
    this.#clock = clock;
  }

  /** How many answers are kept, those of a while ago among them. */
  get size(): number {
    return [...this.#services.values()].reduce((sum, kept) => sum + kept.length, 0);
  }

  /** Keeps what was answered to a question, which is any value that says all of it; with `isOnce` it is given out once. */
  keep(
    ref: ServiceRef,
    question: unknown,
    answers: Answers,
    { isOnce }: { readonly isOnce: boolean },
  ): void {
    const key = formatServiceRef(ref);
    const kept = this.#fresh(key).filter((each) => !sameJson(each.question, question));
    this.#services.delete(key);
    const atMs = this.#clock.monotonicMs();
    this.#services.set(key, [...kept, { question, answers, isOnce, atMs }]);
    const [oldest] = this.#services.keys();
    if (this.#services.size > servicesMax) this.#services.delete(oldest);
  }

  /** Returns what was answered to the question a moment ago. */
  find(ref: ServiceRef, question: unknown): Answers | undefined {
    const key = formatServiceRef(ref);
    const kept = this.#fresh(key);
    const found = kept.find((each) => sameJson(each.question, question));
    if (found?.isOnce) this.#services.set(key, kept.filter((each) => each !== found));
    return found?.answers;
  }

  #fresh(key: string): readonly Kept[] {
    const nowMs = this.#clock.monotonicMs();
    return (this.#services.get(key) ?? []).filter(({ atMs }) => nowMs - atMs <= recentMs);
  }

  /** Lets go of all that was answered for a service; of everything where none is named. */
  forget(ref?: ServiceRef): void {
    if (ref) this.#services.delete(formatServiceRef(ref));
    else this.#services.clear();
  }
}

/** What plugins answered for a set of items. */
export interface Answers {
  readonly responses: ReadonlyMap<string, ItemResponse>;
  readonly steps: readonly Step[];
  /** By item: the plugin could not answer for it. */
  readonly problems: ReadonlyMap<string, Problem>;
}
