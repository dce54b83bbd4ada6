import type { Step } from "../../../plan/mod.ts";
import type { BuiltItem } from "../../services/items/built_item.ts";
import { trialOf } from "../../services/state/service_state.ts";
import type { EngineContext } from "../engine_context.ts";
import type { PassMemory, PassSubject } from "./pass_types.ts";

/** How an item was before its step. */
export interface StartFacts {
  readonly built: BuiltItem | undefined;
  /** It did its work, and was as wanted. */
  readonly serves: boolean;
  /** It had ended by itself, and is started for that reason. */
  readonly isAgain: boolean;
}

/** Notes what steps start and change, for whoever has to know later whether that stays up, and what it said. */
export class StartNotes {
  readonly #context: EngineContext;
  readonly #memory: PassMemory;
  readonly #subject: PassSubject;
  readonly #request: number;

  constructor(context: EngineContext, memory: PassMemory, subject: PassSubject) {
    this.#context = context;
    this.#memory = memory;
    this.#subject = subject;
    this.#request = trialOf(subject.state.graph!.spec);
  }

  /** Goes on with what the agent's life before had changed and did not see to its end. */
  resume(): void {
    const nowMs = this.#context.clock.monotonicMs();
    const { before, state } = this.#subject;
    const { trials } = this.#memory;
    // What it may have changed, and was killed before it could say so.
    const isOpen = trials.isNew && before?.acted !== state.graph!.generation;
    trials.isNew = false;
    for (const { id, phase, trial, restarts } of before?.items ?? []) {
      if (restarts !== undefined) this.#memory.runs.resume(id, restarts);
      if (trial === this.#request) trials.resume(id, trial, nowMs);
      else if (isOpen && isWell(phase)) trials.begin(id, this.#request);
    }
  }

  async begins(step: Step, facts: StartFacts): Promise<void> {
    if (this.#isChange(facts)) this.#memory.trials.begin(step.item, this.#request);
    if (step.gate === "start" && !facts.isAgain) await this.#memory.logs.begin(step);
  }

  started(id: string, isAgain: boolean): void {
    this.#memory.runs.started(id, this.#context.clock.monotonicMs(), isAgain);
  }

  /** Whether a step changes what served, or makes what is new, because that is asked: not where it is only put right. */
  #isChange({ built, serves }: StartFacts): boolean {
    if (built?.item.kind !== "instance" || built.item.want !== "running") return false;
    const { before, state } = this.#subject;
    const known = before?.items.find((each) => each.id === built.item.id);
    if (known === undefined || known.epoch < built.item.epoch) return true;
    // An agent that was killed may have stopped it already.
    if (before?.acted !== state.graph!.generation) {
      return serves || isWell(known.phase);
    }
    return serves && known.outdated !== undefined;
  }
}

function isWell(phase: string): boolean {
  return phase === "ready" || phase === "degraded";
}
