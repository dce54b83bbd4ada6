import {
  formatServiceRef,
  LruCache,
  ProblemError,
  sameJson,
  type ServiceRef,
  stableJson,
} from "../../../../base/mod.ts";
import { tasksOf, triggerEventOf } from "../../../../plan/mod.ts";
import { sha256 } from "../../../../store/mod.ts";
import { askedNow } from "../../../engine/deploy/write_draft.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import type { Controller } from "../../../runtime/controllers/controller.ts";
import { WorkQueue } from "../../../runtime/controllers/work_queue.ts";
import { readServiceState, type ServiceState } from "../../../services/state/service_state.ts";
import { wire } from "../../../services/state/wiring.ts";
import type { PersistedRunState } from "./persisted_run_state.ts";
import { type Scope, StepBuilder } from "./step_builder.ts";
import { type Occurrence, occurrencesIn, subjectsIn } from "./trigger_events.ts";
import type { RunHandler } from "./run_handler.ts";
import { snapshotWithRunState } from "./task_runner.ts";

/**
 * Rate limit: after this many runs for one instance in an hour, a trigger pauses until an hour passes without events.
 */
const runsPerHourMax = 5;
const quietMs = 60 * 60 * 1_000;

/** The size of the rate limiter's cache, in pairs of trigger and instance. */
const rateLimitEntriesMax = 10_000;

const idLength = 8;

interface Fired {
  readonly timesMs: readonly number[];
  readonly lastMs: number;
}

/** Starts runs when an event of a local instance matches a policy's trigger. */
export class TriggerController {
  readonly #context: EngineContext;
  readonly #runs: Pick<RunHandler, "write">;
  readonly #runState: PersistedRunState;
  readonly #fired = new LruCache<Fired>({ entriesMax: rateLimitEntriesMax });
  /** The services that have triggers. */
  readonly #services = new Set<string>();
  readonly #queue: WorkQueue<ServiceRef>;

  constructor(
    context: EngineContext,
    runs: Pick<RunHandler, "write">,
    runState: PersistedRunState,
  ) {
    this.#context = context;
    this.#runs = runs;
    this.#runState = runState;
    this.#queue = new WorkQueue(context.clock, formatServiceRef);
  }

  /** Checks a service's triggers whenever a pass reports progress, or another host writes its status. */
  controller(): Controller<ServiceRef> {
    const onProgress = (enqueue: (ref: ServiceRef) => void) =>
      this.#context.bus.listen((signal) => {
        const isChange = signal.kind === "progress" || signal.kind === "observed";
        if (isChange && this.#services.has(formatServiceRef(signal.ref))) {
          enqueue(signal.ref);
        }
      });
    return {
      name: "triggers",
      action: "check the triggers of a service",
      queue: this.#queue,
      triggers: [onProgress],
      concurrency: Infinity,
      isDetached: true,
      reconcile: (ref) => this.#check(ref),
    };
  }

  /** Called at the start of each reconcile pass over a service. */
  onServiceChanged({ ref, graph }: ServiceState): void {
    const key = formatServiceRef(ref);
    const hasTriggers = graph?.spec.clout.service.policies.some(({ triggers = [] }) =>
      triggers.some((each) => triggerEventOf(each) !== undefined)
    );
    if (!hasTriggers) this.#services.delete(key);
    else if (!this.#services.has(key)) {
      this.#services.add(key);
      this.#queue.add(ref);
    }
  }

  async #check(ref: ServiceRef): Promise<void> {
    const { membership, store } = this.#context;
    const state = await readServiceState(store, ref, membership);
    if (state.graph === undefined) return void this.#services.delete(formatServiceRef(ref));
    if (state.asked?.spec.deleting) return;
    const { seen: before = {} } = await this.#runState.of(ref);
    const now = occurrencesIn(state, this.#context.host);
    const seen: Record<string, string> = { ...before };
    for (const each of now) {
      if (seen[each.key] === each.event) continue;
      // The first observation of an instance does not count as a change.
      const isFirst = triggerEventOf(each.trigger) === "changed" && seen[each.key] === undefined;
      if (!isFirst) await this.#fire(state, each);
      seen[each.key] = each.event;
    }
    const known = new Set(subjectsIn(state, this.#context.host).map(({ key }) => key));
    const remaining = Object.fromEntries(Object.entries(seen).filter(([key]) => known.has(key)));
    if (!sameJson(remaining, before)) await this.#runState.recordEvents(ref, remaining);
  }

  async #fire(state: ServiceState, occurrence: Occurrence): Promise<void> {
    const { policy, trigger, instance, key, event } = occurrence;
    const { ref } = state;
    const name = `${policy.name}.${trigger.name}`;
    const recordHeld = (why: string) =>
      this.#context.recorder.record({
        ref,
        item: instance.id,
        type: "trigger-held",
        data: { trigger: name, why },
      });
    try {
      const steps = await this.#stepsOf(state, occurrence, name);
      if (steps === undefined) return;
      const held = this.#checkRateLimit(`${formatServiceRef(ref)} ${key}`);
      if (held !== undefined) return void (held !== "" && await recordHeld(held));
      const id = sha256(stableJson([key, event])).slice(-idLength);
      const why = `${instance.id} ${
        triggerEventOf(trigger) === "changed" ? "has changed" : `is ${triggerEventOf(trigger)}`
      }`;
      const asked = { ...askedNow(this.#context, name), why };
      await this.#runs.write(ref, id, { name, asked, inputs: {}, steps });
    } catch (error) {
      if (!(error instanceof ProblemError) || error.problem.code.startsWith("STATE_")) throw error;
      await recordHeld(error.problem.why ?? error.problem.what);
    }
  }

  /** Returns the steps of a trigger's action, or `undefined` if the trigger's condition is not true or the action has no tasks. */
  async #stepsOf(state: ServiceState, occurrence: Occurrence, name: string) {
    const { policy, trigger, instance, node, isWhole } = occurrence;
    const snapshot = await snapshotWithRunState(this.#context, state);
    const { attributes, clout, elsewhere, instances } = snapshot;
    const wiring = wire(clout, instances);
    const builder = new StepBuilder(snapshot, wiring, this.#context.language);
    const label = `trigger "${name}"`;
    const prefix = builder.nesting.prefixOf(policy.name);
    const inputs = builder.nesting.inputsOf(prefix);
    const scope: Scope = { inputs, prefix, path: name, depth: 0, label };
    if (trigger.condition !== undefined) {
      const bound = builder.bind(trigger.condition, node, scope);
      const found = snapshot.evaluate(bound, {
        ...{ attributes, clout, instance, instances, wiring },
        ...(elsewhere && { elsewhere }),
        artifactPath: () => undefined,
      });
      if (!("value" in found) || found.value !== true) return undefined;
    }
    const action = trigger.action.map((each) =>
      each.kind === "inline" ? { ...each, name: prefix + each.name } : each
    );
    const target = isWhole ? builder.target(node) : { node, instances: [instance] };
    const activities = builder.activities(action, [target], scope);
    const steps = [{ name, activities, onSuccess: [], onFailure: [] }];
    return tasksOf(steps).length > 0 ? steps : undefined;
  }

  /**
   * Applies the rate limit, because a trigger's action may cause its own event. Returns the reason if the trigger is
   * paused, or an empty string if that was already reported.
   */
  #checkRateLimit(key: string): string | undefined {
    const nowMs = this.#context.clock.monotonicMs();
    const before = this.#fired.get(key);
    const isQuiet = before === undefined || nowMs - before.lastMs >= quietMs;
    const timesMs = isQuiet ? [] : before.timesMs;
    const recent = timesMs.filter((each) => nowMs - each < quietMs);
    const isHeld = timesMs.length > runsPerHourMax || recent.length >= runsPerHourMax;
    const wasReported = timesMs.length > runsPerHourMax;
    this.#fired.set(key, { timesMs: wasReported ? timesMs : [...recent, nowMs], lastMs: nowMs });
    if (!isHeld) return undefined;
    return wasReported
      ? ""
      : `It has run ${runsPerHourMax} times within an hour, and is paused until its event has not occurred for an hour`;
  }
}
