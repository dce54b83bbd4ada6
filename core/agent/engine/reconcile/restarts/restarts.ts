import { formatServiceRef, parseDurationMs, type Problem, problem } from "../../../../base/mod.ts";
import type { Clout } from "../../../../clout/mod.ts";
import { type Instance, readRunningRules } from "../../../../plan/mod.ts";
import type { Item } from "../../../../plugin/mod.ts";
import type { PassState } from "../pass_state.ts";
import type { StartNotes } from "../start_notes.ts";
import type { RestartPace } from "./restart_backoff.ts";

/** Decides when to restart items that have exited or are unhealthy, subject to the backoff and the Restart policy. */
export class Restarts {
  readonly #state: PassState;
  readonly #starts: StartNotes;

  constructor(state: PassState, starts: StartNotes) {
    this.#state = state;
    this.#starts = starts;
  }

  /** Holds an exited item during its restart backoff. Returns false if the item may be restarted immediately. */
  holdBack(id: string): boolean {
    const nowMs = this.#state.context.clock.monotonicMs();
    const hold = this.#state.memory.backoff.failed(
      id,
      this.#state.generation,
      nowMs,
      this.#paceOf(id),
    );
    if (hold === undefined) {
      this.#state.records.of(id).isRestarting = true;
      return false;
    }
    this.#state.records.of(id).held = hold;
    if (hold.waitMs === undefined) this.#state.records.of(id).givenUp = hold;
    else this.#state.again(hold.waitMs);
    return true;
  }

  /** Marks running instances for a restart if they have failed too many health checks and their backoff has expired. */
  findUnwell(): void {
    const { backoff, checked } = this.#state.memory;
    for (const { item: { id, want } } of this.#state.items) {
      const restartAfter = this.#state.watch.checkOf(id)?.restartAfter ?? Infinity;
      const failures = checked.failures(id, this.#state.generation);
      if (want !== "running" || failures < restartAfter || this.#state.records.has(id, "held")) {
        continue;
      }
      const { limit, ...pace } = this.#paceOf(id);
      const hold = backoff.failed(
        id,
        this.#state.generation,
        this.#state.context.clock.monotonicMs(),
        {
          ...pace,
          // The service manager counts only exits, so the agent enforces the limit for unhealthy instances.
          ...(limit && { limit: { ...limit, isCounted: false } }),
        },
      );
      if (hold === undefined) this.#state.records.of(id).unwell = failures;
      else if (hold.waitMs !== undefined) this.#state.again(hold.waitMs);
    }
  }

  noteStart(id: string): void {
    this.#state.memory.hooks.call("afterStart", id);
    this.#starts.started(id, this.#state.isAgain(id));
    this.#state.records.of(id).hasBegun = true;
    this.#state.memory.checked.forget(id);
    const failures = this.#state.records.of(id).unwell;
    if (failures !== undefined) this.#state.records.of(id).cured = failures;
    this.#state.records.of(id).unwell = undefined;
  }

  #paceOf(id: string): RestartPace {
    const { instances, graph } = this.#state.subject.state;
    const item = this.#state.items.find((each) => each.item.id === id)?.item;
    const instance = instances.find((each) => each.id === id);
    const isManaged = this.#state.context.options.systemd !== "none";
    return restartPace(graph!.spec.clout, instance, item, isManaged);
  }

  /** Records an item's failure, and mentions the restart limit if the item has reached it. */
  fail(id: string, found: Problem): void {
    const givenUp = this.#state.records.of(id).givenUp;
    this.#state.records.of(id).problem = givenUp === undefined
      ? found
      : problem("AGENT_RESTART_LIMIT", {
        what: `Instance "${id}" has failed and is not started again: ${givenUp.why}`,
        where: found.where,
        why: found.why,
        fix: "Fix what its log reports, then: khutulun service restart " +
          `${formatServiceRef(this.#state.subject.state.ref)} ${id}`,
      });
  }
}

/** Returns an instance's restart delay and limit. If `isManaged`, the service manager enforces both. */
function restartPace(
  clout: Clout,
  instance: Instance | undefined,
  item: Item | undefined,
  isManaged: boolean,
): RestartPace {
  const name = instance && clout.vertexes.get(instance.vertex)?.name;
  const rule = readRunningRules(clout).restart.get(name ?? "");
  const delay = item?.properties.restart_delay;
  const delayMs = typeof delay === "string" ? parseDurationMs(delay) : undefined;
  return {
    ...(delayMs !== undefined && !isManaged && { delayMs }),
    ...(rule?.limit !== undefined && {
      limit: {
        policy: rule.policy,
        starts: rule.limit,
        withinMs: rule.withinMs,
        isCounted: isManaged,
      },
    }),
  };
}
