/**
 * Retries failed relationship scripts with exponential backoff. The backoff of the service is not enough, because every notification and
 * poll starts a pass. A teardown that fails after its target has left the host is given up, because it may need the target. So is a
 * teardown whose target moves, because it would block the move.
 */
import { asClause, sameJson, toProblem } from "../../../base/mod.ts";
import { isLongRunning, type Step } from "../../../plan/mod.ts";
import type { Item } from "../../../plugin/mod.ts";
import { Backoff } from "../../runtime/controllers/backoff.ts";
import { isOfScripts, sideOfScripts } from "../../services/state/edge_scripts.ts";
import { isRemoved, type ServiceState } from "../../services/state/service_state.ts";
import type { EngineContext } from "../engine_context.ts";
import { isStillRunning } from "../execute/execute.ts";

const backoff = new Backoff(1_000, 60_000);

interface Failure {
  readonly effect: Step["do"];
  readonly error: unknown;
  readonly count: number;
  readonly retryAtMs: number;
}

export class ScriptRetries {
  readonly #context: EngineContext;
  /** The last failure of each step in the current generation, by key. */
  readonly #failures = new Map<string, Failure>();
  #generation?: number;

  constructor(context: EngineContext) {
    this.#context = context;
  }

  /** Throws the last error of a step whose retry is not due. A new generation resets the backoff. */
  requireDue(state: ServiceState, step: Step, onDelay?: (delayMs: number) => void): void {
    if (state.graph?.generation !== this.#generation) this.#failures.clear();
    this.#generation = state.graph?.generation;
    const failure = this.#failures.get(step.key);
    if (failure === undefined || !sameJson(failure.effect, step.do)) return;
    const delayMs = failure.retryAtMs - this.#context.clock.monotonicMs();
    if (delayMs <= 0) return;
    onDelay?.(delayMs);
    throw failure.error;
  }

  /** Records the error of a step. Returns the error, or `undefined` if the script is given up. */
  async onError(
    state: ServiceState,
    item: Item | undefined,
    step: Step,
    error: unknown,
  ): Promise<unknown> {
    if (!item || !isOfScripts(item.id) || !isLongRunning(step) || isStillRunning(error)) {
      return error;
    }
    const { clock, host, recorder, redactors } = this.#context;
    // The graph may lack the relationship, so only the script's variable names the target.
    const target = "exec" in step.do ? step.do.exec.env?.TARGET : undefined;
    const isTeardown = item.want === "absent" && sideOfScripts(item.id) === "target";
    if (isTeardown && target !== undefined && isLeaving(state, target, host)) {
      const { code, what, why: cause } = redactors.of(state.ref).view(toProblem(error, step.why));
      const why = `The script is not retried, because ${target} leaves host "${host}". ${what}${
        cause ? `: ${asClause(cause)}` : ""
      }`;
      await recorder.record({ ref: state.ref, item: item.id, type: "failed", data: { code, why } });
      return undefined;
    }
    const count = (this.#failures.get(step.key)?.count ?? 0) + 1;
    const retryAtMs = clock.monotonicMs() + backoff.delayMs(count);
    this.#failures.set(step.key, { effect: step.do, error, count, retryAtMs });
    return error;
  }
}

/** Whether an instance is gone from a host, or is wanted on another host. */
function isLeaving(state: ServiceState, id: string, host: string): boolean {
  const all = state.instances.filter((each) => each.id === id);
  const here = all.find((each) => each.host === host);
  if (here === undefined) return true;
  if (here.want !== "absent") return false;
  return isRemoved(state, here) || all.some(({ want }) => want !== "absent");
}
