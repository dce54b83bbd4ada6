/**
 * Prefetches the downloads of instances that move to this host with their data, so that the downtime includes no download.
 *
 * The graph does not place such an instance here until the move has finished. Its last-applied entry therefore names the move
 * (`AppliedItem.arrives`), which protects its downloads and background commands. If the move is cancelled, the entry is an orphan.
 */
import { type Problem, toProblem } from "../../../base/mod.ts";
import { currentSnapshot } from "../../services/items/current_snapshot.ts";
import type { ServiceState } from "../../services/state/service_state.ts";
import type { EngineContext } from "../engine_context.ts";
import type { Arrival } from "../hooks.ts";
import type { AppliedItem } from "../host_plan/applied_items.ts";
import type { LastAppliedRecord } from "./last_applied_record.ts";
import { runDownloads } from "./run_downloads.ts";

export class Arrivals {
  readonly #context: EngineContext;
  readonly #record: LastAppliedRecord;

  constructor(context: EngineContext, record: LastAppliedRecord) {
    this.#context = context;
    this.#record = record;
  }

  /** Returns the last-applied entries of the moves that are still in progress. */
  async pending(state: ServiceState): Promise<AppliedItem[]> {
    if (!state.instances.some(({ moves }) => moves?.to === this.#context.host)) return [];
    return (await this.#unplaced(state)).filter((each) => isPending(state, each));
  }

  /** Removes the registry secrets of cancelled moves. `OrphanCleanup` skips an item that owns no resource. */
  async removeCancelledFiles(state: ServiceState): Promise<void> {
    for (const each of await this.#unplaced(state)) {
      if (!isPending(state, each)) {
        await this.#context.hooks.run("removeOrphanFiles", each.item.name);
      }
    }
  }

  /**
   * Starts or continues the requested downloads, and reports each request whose downloads have ended.
   *
   * @param leaving The orphans that are still being removed. They get no downloads, because their entries must stay orphans.
   */
  async download(
    state: ServiceState,
    leaving: readonly AppliedItem[],
    signal: AbortSignal,
  ): Promise<void> {
    for (const arrival of this.#context.hooks.call("arrivals", state).flat()) {
      const problems = await this.#download(state, arrival, leaving, signal)
        .catch((error) => [toProblem(error, "prepare the downloads of a move")]);
      if (signal.aborted) return;
      const failure = problems.find(({ code }) => code !== "AGENT_STEP_LASTS");
      if (failure !== undefined || problems.length === 0) arrival.report(failure);
    }
  }

  async #download(
    state: ServiceState,
    arrival: Arrival,
    leaving: readonly AppliedItem[],
    signal: AbortSignal,
  ): Promise<Problem[]> {
    const context = this.#context;
    const instances = await arrival.predictInstances();
    const ids = instances.filter(({ host, id, want }) =>
      host === context.host && want === "running" && !this.#isPlaced(state, id) &&
      !leaving.some(({ item }) => item.id === id)
    ).map(({ id }) => id);
    if (ids.length === 0) return [];
    const snapshot = await currentSnapshot(context, { ...state, instances });
    const problems = await runDownloads(context, {
      generation: state.graph!.generation,
      snapshot,
      ids,
      before: (built) => this.#record.addArriving(arrival.move, snapshot.resolver.pins, built),
    }, signal);
    return [...problems.values()];
  }

  async #unplaced(state: ServiceState): Promise<AppliedItem[]> {
    return (await this.#record.items()).filter(({ arrives, item }) =>
      arrives !== undefined && !this.#isPlaced(state, item.id)
    );
  }

  #isPlaced({ instances }: ServiceState, id: string): boolean {
    return instances.some((each) => each.id === id && each.host === this.#context.host);
  }
}

function isPending({ instances }: ServiceState, { arrives }: AppliedItem): boolean {
  return instances.some(({ moves, want }) => want !== "absent" && moves?.id === arrives);
}
