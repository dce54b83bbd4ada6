/**
 * Mutual exclusion between an instance's lifecycle scripts and its scripts on demand. The script that begins first runs to its end.
 *
 * A script on demand may run for hours, and must not delay a recovery. A lifecycle script therefore waits only if it applies a
 * requested change, and not if it follows a boot or a failover.
 */
import {
  formatServiceRef,
  message,
  problem,
  ProblemError,
  type ServiceRef,
  suggest,
} from "../../../../base/mod.ts";
import type { Instance, RunTask, Step } from "../../../../plan/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import { observedHere, type ServiceState } from "../../../services/state/service_state.ts";

type Context = Pick<EngineContext, "backgroundCommands" | "bus" | "host" | "scripts">;

/** A running script on demand. */
interface Holder {
  readonly run: string;
  readonly operation: string;
  /** The request that the instance had completely applied when the script began, or `undefined` during a change. */
  readonly applied: string | undefined;
  /** The service's newest known state. */
  state: ServiceState;
  hasWaiter: boolean;
}

export type LockResult = { readonly release: () => void } | { readonly why: string };

export class ScriptLocks {
  readonly #context: Context;
  /** By service, then by instance. */
  readonly #holders = new Map<string, Map<string, Holder>>();
  /** The lifecycle operations whose commands are about to start, by service, then by instance. */
  readonly #starting = new Map<string, Map<string, string>>();

  constructor(context: Context) {
    this.#context = context;
  }

  /** Called at the start of each pass. The commands of the previous pass have then started, or will never start. */
  onServiceChanged(state: ServiceState): void {
    const service = formatServiceRef(state.ref);
    this.#starting.delete(service);
    for (const holder of this.#holders.get(service)?.values() ?? []) holder.state = state;
  }

  /** Locks an instance for a task's script, or returns why the task must wait. */
  async acquire(state: ServiceState, run: string, task: RunTask): Promise<LockResult> {
    const { backgroundCommands, bus, scripts } = this.#context;
    const service = formatServiceRef(state.ref);
    const running = (await backgroundCommands.runningSteps(state.ref))
      .map((step) => scripts.runOf(step)).find((script) => script?.item === task.instance);
    const busy = running?.label ?? this.#starting.get(service)?.get(task.instance);
    if (busy !== undefined) return { why: `it waits for "${busy}" of ${task.instance}` };
    const instance = this.#localInstance(state, task.instance);
    const applied = instance && isSettled(state, instance) ? requestOf(state, instance) : undefined;
    const holder: Holder = { run, operation: task.name, applied, state, hasWaiter: false };
    const holders = this.#holders.getOrInsert(service, new Map()).set(task.instance, holder);
    return {
      release: () => {
        holders.delete(task.instance);
        if (holders.size === 0) this.#holders.delete(service);
        if (holder.hasWaiter) bus.requestReconcile(state.ref, "run-output");
      },
    };
  }

  /** Throws `AGENT_STEP_LASTS` if the step is a lifecycle script that must wait. */
  beforeStep(ref: ServiceRef, step: Step): void {
    const script = this.#context.scripts.runOf(step);
    if (script === undefined) return;
    const service = formatServiceRef(ref);
    const holder = this.#holders.get(service)?.get(step.item);
    if (holder === undefined || this.#isRecovery(holder, step.item)) {
      this.#starting.getOrInsert(service, new Map()).set(step.item, script.label);
      return;
    }
    holder.hasWaiter = true;
    throw new ProblemError(problem("AGENT_STEP_LASTS", {
      severity: "warning",
      what: `Its "${script.label}" script waits for "${holder.operation}" of run ${holder.run}`,
      where: { subject: step.item },
      fix: message(
        "Wait: an instance runs one script at a time. To see the run: ",
        suggest(`service runs ${service} ${holder.run}`),
      ),
    }));
  }

  afterStep(ref: ServiceRef, step: Step): void {
    if (this.#context.scripts.runOf(step) === undefined) return;
    const service = formatServiceRef(ref);
    const starting = this.#starting.get(service);
    if (starting?.delete(step.item) && starting.size === 0) this.#starting.delete(service);
  }

  #isRecovery({ applied, state }: Holder, id: string): boolean {
    const instance = this.#localInstance(state, id);
    if (instance === undefined) return true;
    const hasSuccessor = instance.want === "absent" &&
      state.instances.some((each) => each.id === id && each.want !== "absent");
    // Without a handover, the successor waits for this instance to stop, or has taken over after a failover.
    return hasSuccessor ? !instance.handsOver : applied === requestOf(state, instance);
  }

  #localInstance({ instances }: ServiceState, id: string): Instance | undefined {
    const local = instances.filter((each) => each.id === id && each.host === this.#context.host);
    return local.find(({ want }) => want !== "absent") ?? local[0];
  }
}

/** Returns a text that changes with each deploy, stop, start, restart and removal of the instance. */
function requestOf({ graph }: ServiceState, { epoch, revision, want }: Instance): string {
  return `${graph?.spec.serviceGeneration} ${epoch} ${revision} ${want}`;
}

/** Whether the instance is ready, and has no pending change. */
function isSettled(state: ServiceState, instance: Instance): boolean {
  const seen = observedHere(state, instance);
  return state.observed.get(instance.host)?.acted === state.graph?.generation &&
    seen?.phase === "ready" && seen.outdated === undefined;
}
