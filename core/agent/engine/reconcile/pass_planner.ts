import type { ServiceSnapshot } from "../../services/items/built_item.ts";
import { needingStopped } from "../../services/items/needing_stopped.ts";
import type { HookChain } from "../hook_chain.ts";
import type { PassHooks, PathOf } from "../hooks.ts";
import { itemsChanged } from "../host_plan/rendered_files.ts";
import { reasonOf } from "./item_records.ts";
import type { PassState } from "./pass_state.ts";
import type { Restarts } from "./restarts/restarts.ts";

/**
 * The range of the poll interval while an exclusive instance may still run on another host. That host sends a
 * notification after the stop, so polling is only a fallback and slows down over time.
 */
const barredMinMs = 1_000;
const barredMaxMs = 15_000;

/** Plans the steps of a pass, leaving out the items that must not be changed yet. */
export class PassPlanner {
  readonly #state: PassState;
  readonly #restarts: Restarts;

  constructor(state: PassState, restarts: Restarts) {
    this.#state = state;
    this.#restarts = restarts;
  }

  /** Plans, holding items that a feature blocks, such as instances whose data is missing. */
  async planWithData(snapshot: ServiceSnapshot, hooks: HookChain<PassHooks>, pathOf: PathOf) {
    const planned = await this.#planWithoutEnded(snapshot);
    const changing = new Set(planned.plan.steps.map(({ item }) => item));
    const missing = new Map(
      (await hooks.run("holdReasons", changing, pathOf)).flatMap((each) => [...each]),
    );
    if (missing.size === 0) return planned;
    for (const [id, found] of missing) this.#state.records.of(id).problem = found;
    this.#state.hold(
      new Map([...missing].map(([id, each]) => [id, reasonOf(each)])),
      planned.items,
    );
    return await this.#planWithoutUsed(snapshot);
  }

  /**
   * Plans, holding items that have exited since they were observed or started, so that a late-detected exit does not
   * bypass the restart backoff or the restart limit.
   */
  async #planWithoutEnded(snapshot: ServiceSnapshot) {
    const planned = await this.#planWithoutUsed(snapshot);
    const starts = planned.plan.steps.filter(({ gate }) => gate === "start");
    const again = planned.items.map(({ item }) => item).filter(({ id, want }) =>
      want === "running" &&
      (this.#state.isKnown(id) || this.#state.records.has(id, "hasBegun")) &&
      starts.some(({ item }) => item === id)
    ).map(({ id }) => id);
    await this.#state.lookAt(again);
    const ended = again.filter((id) => this.#state.records.of(id).observation?.phase === "failed");
    const held = ended.filter((id) => this.#restarts.holdBack(id));
    for (const id of held) {
      this.#restarts.fail(
        id,
        await this.#state.watch.failed(id, this.#state.records.of(id).observation!),
      );
    }
    return held.length > 0 ? await this.#planWithoutUsed(snapshot) : planned;
  }

  /** Plans, holding replicas that are still draining. The same plan reconfigures their clients. */
  async #planWithoutUsed(snapshot: ServiceSnapshot) {
    const { endings } = this.#state;
    const planned = await this.planInTurn(snapshot);
    const used = await endings.stillUsed(planned.plan.steps, (id) => this.#state.isReady(id));
    if (used.size === 0) return planned;
    this.#state.hold(this.#state.turns.withUsed(used), planned.items);
    for (const [id, why] of used) this.#state.records.of(id).outdated = why;
    this.#state.again(endings.againMs);
    return await this.planInTurn({ ...snapshot, state: endings.seen });
  }

  /** Plans, holding instances that are fenced, wait for their successor, or wait for their turn in a rolling update. */
  async planInTurn(snapshot: ServiceSnapshot) {
    const { planner } = this.#state.context;
    const serving = this.#state.turns.stillNeeded();
    const barred = await this.#state.fenced.barred();
    const items = planner.items(snapshot);
    this.#state.hold(serving, items);
    for (const [id, why] of serving) this.#state.records.of(id).outdated = why;
    this.#state.hold(barred, items);
    this.#lookAgain(barred.size > 0);
    const planned = await this.#planWithoutIdle(snapshot);
    const changing = new Set(
      [...itemsChanged(planned.plan.steps, planned.items)].filter((id) => this.#state.isReady(id)),
    );
    const waiting = this.#state.turns.notYet(changing, (id) => this.#state.isReady(id));
    if (waiting.size === 0 && serving.size === 0) return planned;
    this.#state.isInTurn = true;
    if (waiting.size === 0) return planned;
    this.#state.hold(waiting, planned.items);
    for (const [id, why] of waiting) this.#state.records.of(id).outdated = why;
    return await this.#plan(snapshot);
  }

  #lookAgain(isBarred: boolean): void {
    const { context, fenced, memory } = this.#state;
    const nowMs = context.clock.monotonicMs();
    memory.barredSinceMs = isBarred ? memory.barredSinceMs ?? nowMs : undefined;
    if (memory.barredSinceMs === undefined) return;
    const waitedMs = nowMs - memory.barredSinceMs;
    const rarelyMs = Math.min(Math.max(waitedMs, barredMinMs), barredMaxMs);
    this.#state.again(Math.min(rarelyMs, fenced.leftMs));
  }

  /** Plans, holding the start of instances whose dependencies were stopped for an unknown time. */
  async #planWithoutIdle(snapshot: ServiceSnapshot) {
    const planned = await this.#plan(snapshot);
    const starting = new Set(
      planned.plan.steps.filter(({ gate }) => gate === "start").map(({ item }) => item),
    );
    const idle = new Map(
      [...needingStopped(planned.items, snapshot.instances)].filter(([id]) => starting.has(id)),
    );
    if (idle.size === 0) return planned;
    this.#state.hold(idle, planned.items);
    for (const [id, why] of idle) {
      if (this.#state.serves(id)) this.#state.records.of(id).outdated = why;
      else this.#state.records.of(id).idle = why;
    }
    return await this.#plan(snapshot);
  }

  #plan(snapshot: ServiceSnapshot) {
    return this.#state.context.planner.plan(snapshot, this.#state.records.all("held"), {
      takes: true,
      isDown: (id) => this.#state.isDown(id),
      isUnstarted: (id) => this.#state.records.of(id).observation?.phase === "pending",
    });
  }
}
