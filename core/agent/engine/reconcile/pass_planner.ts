import type { ServiceSnapshot } from "../../services/items/built_item.ts";
import { needingStopped } from "../../services/items/needing_stopped.ts";
import type { HookChain } from "../hook_chain.ts";
import type { PassHooks, PathOf } from "../hooks.ts";
import { itemsChanged } from "../host_plan/rendered_files.ts";
import { reasonOf } from "./item_records.ts";
import type { PassState } from "./pass_state.ts";
import type { Restarts } from "./restarts/restarts.ts";

/**
 * How soon it is looked again whether what must not run twice is gone from elsewhere: its host tells when it has stopped it, and
 * only that may get lost. So looks become rarer the longer it takes.
 */
const barredMinMs = 1_000;
const barredMaxMs = 15_000;

/** Plans the steps of a pass: without what is not to be touched yet, or at all. */
export class PassPlanner {
  readonly #state: PassState;
  readonly #restarts: Restarts;

  constructor(state: PassState, restarts: Restarts) {
    this.#state = state;
    this.#restarts = restarts;
  }

  /** Plans without what would begin anew, as what it has written is not there. */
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
   * Plans without what has ended by itself since it was looked at, or since this pass has started it: that it was seen late is no
   * reason to start it sooner, or more often, than is allowed.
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

  /** Plans without the end of copies that others still send work to: those are led elsewhere by the same plan. */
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

  /** Plans without what is not to be touched yet: copies whose turn has not come, and those that serve until they are replaced. */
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

  /** Plans without the starts of what needs something that was stopped: nobody knows when that is back. */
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
