import type { Step } from "../../../plan/mod.ts";
import type { BuiltItem } from "../../services/items/built_item.ts";
import { trialOf } from "../../services/state/service_state.ts";
import type { EngineContext } from "../engine_context.ts";
import type { PassMemory, PassSubject } from "./pass_types.ts";

/** The state of an item before its step. */
export interface StartFacts {
  readonly built: BuiltItem | undefined;
  /** The item was serving. */
  readonly serves: boolean;
  /** The item is being restarted after a failure. */
  readonly isAgain: boolean;
}

/** Records starts and changes for the minimum-uptime check, crash loop detection and log excerpts. */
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

  /** Restores the restart counts and minimum-uptime checks from this host's last status. */
  resume(): void {
    const nowMs = this.#context.clock.monotonicMs();
    const { before, state } = this.#subject;
    const { trials } = this.#memory;
    // The previous agent process may have changed instances and crashed before it wrote the status.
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

  /** Whether a step applies a requested change or creates a new instance, as opposed to repairing an instance. */
  #isChange({ built, serves }: StartFacts): boolean {
    if (built?.item.kind !== "instance" || built.item.want !== "running") return false;
    const { before, state } = this.#subject;
    const known = before?.items.find((each) => each.id === built.item.id);
    if (known === undefined || known.epoch < built.item.epoch) return true;
    // Also use the last status, because the agent may have stopped the instance and then crashed.
    if (before?.acted !== state.graph!.generation) {
      return serves || isWell(known.phase);
    }
    return serves && known.outdated !== undefined;
  }
}

function isWell(phase: string): boolean {
  return phase === "ready" || phase === "degraded";
}
