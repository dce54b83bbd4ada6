import { type Problem, ProblemError, toProblem } from "../../../base/mod.ts";
import { type HostPlan, isLongRunning, type Step, stepText } from "../../../plan/mod.ts";
import { timeText } from "../../runtime/context/agent_context.ts";
import { leavingRecorder } from "../../services/data/leaving_recorder.ts";
import { hasNewestData } from "../../services/data/newest_data.ts";
import type { BuiltItem } from "../../services/items/built_item.ts";
import { executePlan } from "../execute/execute_plan.ts";
import { isUnderWay } from "../execute/execution.ts";
import type { ExecutionResult, StepOutcome } from "../execute/executor.ts";
import { writesRendered } from "../host_plan/rendered_files.ts";
import { reasonOf } from "./item_records.ts";
import type { PassNotes } from "./pass_notes.ts";
import { wasReady } from "./pass_report.ts";
import type { PassState } from "./pass_state.ts";
import type { Restarts } from "./restarts/restarts.ts";
import { busyEveryMs } from "./rolling_update/turns.ts";
import type { StartFacts, StartNotes } from "./start_notes.ts";

/** Executes the plans of a pass, publishes progress, and waits until the started items are ready or have failed. */
export class PlanRun {
  readonly #state: PassState;
  readonly #restarts: Restarts;
  readonly #starts: StartNotes;
  readonly #notes: PassNotes;

  constructor(state: PassState, restarts: Restarts, starts: StartNotes, notes: PassNotes) {
    this.#state = state;
    this.#restarts = restarts;
    this.#starts = starts;
    this.#notes = notes;
  }

  /** `checkStart` runs immediately before each start step, and throws if the item may not start. */
  execute(plan: HostPlan, checkStart?: (item: string) => Promise<void>): Promise<ExecutionResult> {
    this.#state.foreseen.forget();
    let done = 0;
    // Count the remaining steps of each item. With several firewalls, a port is open only after its last step.
    const opening = new Map(
      [...Map.groupBy(plan.steps, ({ item }) => item)].map(([id, steps]) => [id, steps.length]),
    );
    for (const id of this.#state.portsToOpen()) {
      if (!opening.has(id)) this.#tellElsewhere(id, "start");
    }
    const recordLeaving = leavingRecorder(this.#state.context.own, this.#state.subject.state.ref);
    return executePlan(this.#state.context, this.#state.subject.state.ref, plan, {
      items: this.#state.items.map(({ item }) => item),
      before: async (step) => {
        await this.#state.endings.quiet(step, this.#state.signal);
        await this.#state.fenced.pass(step);
        if (step.gate === "start") await checkStart?.(step.item);
        await recordLeaving(step);
        await this.#starts.begins(step, this.#startFacts(step.item));
      },
      after: (step) => {
        this.#state.watch.touch(step.item);
        this.#state.endings.noteStep(step, writesRendered(step, this.#state.items));
        if (step.gate === "start") this.#restarts.noteStart(step.item);
        if (step.gate !== undefined && !this.#isOpened(step.item)) {
          this.#tellElsewhere(step.item, step.gate);
        }
      },
      asker: ({ item }) => ({
        isRemoval: this.#state.items.some((each) =>
          each.item.id === item && each.item.want === "absent"
        ),
        progress: { generation: this.#state.generation, done, total: plan.steps.length },
      }),
      isNewest: (item) => hasNewestData(this.#state.subject.state, this.#state.context.host, item),
      explain: (step, error) => this.#explain(step, error),
      gate: (gate, items, signal) => this.#state.watch.wait(gate, items, signal),
      report: (step, outcome) => {
        if (outcome.kind === "done") {
          done++;
          const left = opening.get(step.item)! - 1;
          opening.set(step.item, left);
          if (left === 0 && this.#isOpened(step.item)) this.#tellElsewhere(step.item, "start");
        }
        this.#tell(step, outcome, done, plan.steps.length);
      },
    }, this.#state.signal);
  }

  /** Whether an item is a port that is opened to client hosts. */
  #isOpened(id: string): boolean {
    return this.#state.items.some(({ item }) =>
      item.id === id && item.properties.callers !== undefined
    );
  }

  #startFacts(id: string): StartFacts {
    return {
      built: this.#state.items.find(({ item }) => item.id === id),
      serves: this.#state.serves(id),
      isAgain: this.#state.isAgain(id),
    };
  }

  /**
   * Unblocks other hosts that wait for this item, because this pass may take long or may itself wait for those hosts.
   */
  #tellElsewhere(id: string, gate: "start" | "stop"): void {
    const built = this.#state.items.find(({ item }) => item.id === id);
    if (!built?.isAwaitedElsewhere) return;
    this.#notes.follow(built.item, gate, (id) => this.#state.attributes.get(id) ?? {});
  }

  /**
   * Replaces the error of a failed start with the item's state and log, which explain more. Returns `undefined` if the
   * service manager is restarting the item, so that the normal readiness wait handles the failure.
   */
  async #explain(step: Step, error: unknown): Promise<unknown> {
    if (step.gate !== "start" || isUnderWay(error)) return error;
    const observation = (await this.#state.watch.look([step.item]).catch(() => undefined))?.get(
      step.item,
    );
    if (observation?.phase === "starting" && Number(observation.attributes.restarts) > 0) {
      return undefined;
    }
    if (observation?.phase !== "failed") return error;
    const found = await this.#state.watch.failed(step.item, observation);
    return new ProblemError({ ...found, cause: toProblem(error, step.why) });
  }

  #tell(
    step: Step,
    outcome: StepOutcome | { readonly kind: "begun" },
    done: number,
    total: number,
  ): void {
    // Do not report a running background command, or the steps that wait for it, in every pass.
    if (outcome.kind === "begun" || outcome.kind === "skipped" && isWaitingFor(outcome)) return;
    this.#state.context.bus.publish({
      kind: "progress",
      ref: this.#state.subject.state.ref,
      generation: this.#state.generation,
      progress: {
        at: timeText(this.#state.context.clock.nowMs()),
        kind: "step",
        item: step.item,
        step: step.key,
        message: outcome.kind === "done" ? stepText(step) : outcome.problem.what,
        ...(outcome.kind !== "done" && { problem: outcome.problem }),
        done,
        total,
      },
    });
  }

  /** Holds items whose preparation (an image pull, for example) is still running or has failed. */
  leave(waiting: ReadonlyMap<string, Problem>): void {
    const { memory, turns } = this.#state;
    for (const [id, cause] of waiting) {
      memory.trials.begin(id, turns.request);
      const record = this.#state.records.of(id);
      record.held = reasonOf(cause);
      if (cause.code === "AGENT_STEP_LASTS") this.#leaveBusy(id, cause);
      else record.problem = cause;
    }
  }

  /** Records the failed steps, and waits until the started items are ready or have failed. */
  async settle(plan: HostPlan, result: ExecutionResult): Promise<void> {
    for (const step of plan.steps) {
      const outcome = result.outcomes.get(step.key)!;
      if (outcome.kind === "failed") {
        this.#state.records.of(step.item).problem = outcome.problem;
        this.#state.records.of(step.item).held = reasonOf(outcome.problem);
      } else if (outcome.kind === "skipped" && !this.#state.records.has(step.item, "held")) {
        const cause = outcome.problem.cause ?? outcome.problem;
        this.#state.records.of(step.item).waiting = reasonOf(cause);
        this.#state.records.of(step.item).held = reasonOf(cause);
        if (cause.code === "AGENT_STEP_LASTS") this.#leaveBusy(step.item, cause);
      }
    }
    this.#keepUsed(plan, result);
    await this.strikeRemoved(plan, result);
    const started = this.#state.items.filter(({ item }) =>
      item.want === "running" && this.#state.watch.touched().includes(item.id) &&
      !this.#state.records.has(item.id, "held") && item.properties.job === undefined &&
      !this.#hasMoreToDo(item.id, plan)
    );
    for (const { item } of started) {
      const hadEnded = this.#state.records.has(item.id, "hasBegun") &&
        !this.#state.records.has(item.id, "isRepaired");
      const wasWell = wasReady(this.#state.subject.before, this.#state.generation, item.id);
      if (this.#state.records.has(item.id, "cured") || hadEnded && wasWell) {
        this.#state.records.of(item.id).isRestarting = true;
      }
    }
    await Promise.all(started.map(({ item }) => this.#awaitReady(item.id)));
    this.#coverChanges(started, result);
    await this.#state.lookAt(started.map(({ item }) => item.id));
  }

  /**
   * Whether a long-running command has only prepared the item and more steps follow, as with OpenTofu's plan and apply.
   */
  #hasMoreToDo(id: string, { steps }: HostPlan): boolean {
    return this.#state.records.of(id).answer?.again === true &&
      steps.some((step) => step.item === id && isLongRunning(step));
  }

  /** Keeps the dependencies of instances that failed to stop, so that a port in use is not given to another service. */
  #keepUsed(plan: HostPlan, { outcomes }: ExecutionResult): void {
    const running = plan.steps.filter(({ gate, key }) =>
      gate === "stop" && outcomes.get(key)!.kind !== "done"
    );
    const kept = new Map(running.map(({ item }) => [item, this.#state.records.of(item).held!]));
    this.#state.hold(this.#state.turns.withUsed(kept), this.#state.items);
  }

  /** Marks an item as waiting for a background command. A serving instance keeps running meanwhile. */
  #leaveBusy(id: string, cause: Problem): void {
    const record = this.#state.records.of(id);
    record.busy = cause.what;
    if (this.#state.serves(id)) record.outdated = reasonOf(cause);
    this.#state.again(busyEveryMs);
  }

  /**
   * Discards the unit change notifications of these items, because this pass observes and plans them again. If any item
   * is waiting or has failed, the notifications are kept and trigger another pass.
   */
  #coverChanges(items: readonly BuiltItem[], { outcomes }: ExecutionResult): void {
    const isPlannedAgain = [...outcomes.values()].some(({ kind }) => kind === "done");
    if (!isPlannedAgain || this.#state.records.hasAny("problem", "held", "outdated")) return;
    for (const { item } of items) this.#state.memory.changed.delete(item.name);
  }

  /** Updates the ledger after successful removal steps, with the resources that the plugin said would remain. */
  async strikeRemoved(plan: HostPlan, result: ExecutionResult): Promise<void> {
    const byItem = Map.groupBy(plan.steps, ({ item }) => item);
    const struck = this.#state.items.flatMap(({ item: { id: item, want } }) => {
      const steps = byItem.get(item) ?? [];
      const isDone = steps.every(({ key }) => result.outcomes.get(key)?.kind === "done");
      const resources = this.#state.records.of(item).answer?.owned;
      return want === "absent" && isDone && steps.length > 0 && resources
        ? [{ item, resources }]
        : [];
    });
    const { context: { hooks, own }, subject: { state: { ref } } } = this.#state;
    const released = struck.filter(({ resources }) => resources.length === 0);
    await hooks.run("beforeRelease", ref, released.map(({ item }) => item));
    await own.ledger.set(ref, struck);
  }

  async #awaitReady(id: string): Promise<void> {
    const found = await this.#state.watch.wait("start", [id], this.#state.signal);
    if (this.#state.records.of(id).isRestarting) {
      this.#state.records.of(id).isRestarting = false;
      const { backoff } = this.#state.memory;
      const count = backoff.restarted(id, this.#state.context.clock.monotonicMs());
      const failures = this.#state.records.of(id).cured;
      const data = { count, ...(failures !== undefined && { failures }) };
      await this.#state.record({ item: id, type: "restarted", data });
    }
    if (found === undefined) return;
    this.#state.records.of(id).held = reasonOf(found);
    this.#restarts.holdBack(id);
    this.#restarts.fail(id, found);
    this.#state.records.of(id).isRestarting = false;
  }
}

function isWaitingFor({ problem }: { readonly problem: Problem }): boolean {
  return (problem.cause ?? problem).code === "AGENT_STEP_LASTS";
}
