/** Refuses the proposals whose impact has a harm, and records an event, because no user sees the refusal. */
import {
  needsConfirmation,
  type Problem,
  ProblemError,
  type ServiceRef,
} from "../../../base/mod.ts";
import type { EngineContext } from "../../engine/engine_context.ts";

/** The limit for the remembered refusals. Beyond it, an old refusal is recorded again. */
const rememberedMax = 1_000;

export class HarmfulProposals {
  /** The last refusal of each instance. A program may repeat its proposal every few seconds. */
  readonly #recorded = new Map<string, string>();

  constructor(private readonly context: Pick<EngineContext, "recorder">) {}

  /** Throws if the problems of a proposal by the instance `by` include a harm. */
  async check(ref: ServiceRef, by: string, problems: readonly Problem[]): Promise<void> {
    const harms = problems.filter((each) => each.severity === "error" && needsConfirmation(each));
    if (harms.length === 0) return void this.#recorded.delete(by);
    const why = harms.map(({ what }) => what).join(". ");
    if (this.#recorded.get(by) !== why) {
      if (this.#recorded.size >= rememberedMax) this.#recorded.clear();
      this.#recorded.set(by, why);
      await this.context.recorder.record({ ref, type: "proposal-refused", data: { by, why } });
    }
    const fix = "A program cannot confirm a harm. A user can make the change with --confirm";
    throw new ProblemError({ ...harms[0], fix });
  }
}
