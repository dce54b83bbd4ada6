import { type Instance, readUpdateRules, type UpdateRule } from "../../../../plan/mod.ts";
import type { AgentContext } from "../../../runtime/context/agent_context.ts";
import { unfinishedScripts } from "../../../services/state/script_status.ts";
import {
  isOnTrial,
  observedHere,
  phaseOf,
  type ServiceState,
  whyOutdated,
} from "../../../services/state/service_state.ts";

/** When each updated instance was first seen ready (monotonic), and its status `since`, by `<generation> <id>`. */
export type DoneSince = Map<string, { readonly seen: string; readonly atMs: number }>;

export interface Progress {
  readonly isReady: boolean;
  /** The instance is updated and ready, and both its minimum uptime and the rule's pause have passed. */
  readonly isDone: boolean;
  /** The time until the instance is done, if only time is missing. */
  readonly leftMs?: number;
}

/** Derives each replica's progress in a rolling update from the hosts' statuses. */
export class ReplicaProgress {
  readonly #rules: ReadonlyMap<string, UpdateRule>;

  constructor(
    private readonly context: Pick<AgentContext, "clock" | "host" | "membership">,
    readonly state: ServiceState,
    private readonly doneSince: DoneSince,
  ) {
    this.#rules = readUpdateRules(state.graph!.spec.clout, state.asked?.spec.update);
  }

  nodeOf({ vertex }: Instance): string {
    return this.state.graph!.spec.clout.vertexes.get(vertex)?.name ?? vertex;
  }

  ruleOf(instance: Instance): UpdateRule | undefined {
    return this.#rules.get(this.nodeOf(instance));
  }

  isReady(instance: Instance): boolean {
    const { membership, host } = this.context;
    const isAlive = instance.host === host || membership.liveness(instance.host) !== "dead";
    return isAlive && phaseOf(this.state, instance) === "ready";
  }

  /** @param local The current facts about a local instance, which take precedence over its last status. */
  of(
    instance: Instance,
    local?: { readonly isChanging: boolean; readonly uptimeLeftMs: number },
  ): Progress {
    const key = `${this.state.graph!.generation} ${instance.id}`;
    const isReady = this.isReady(instance);
    const isChanging = local?.isChanging ?? !this.#hasActed(instance);
    const isOutdated = whyOutdated(this.state, instance) ??
      unfinishedScripts(this.state, instance, this.context.host);
    if (!isReady || isChanging || isOutdated) {
      this.doneSince.delete(key);
      return { isReady, isDone: false };
    }
    const pauseMs = this.ruleOf(instance)?.pauseMs ?? 0;
    const pauseLeftMs = pauseMs === 0 ? 0 : pauseMs - this.#doneForMs(key, instance);
    const leftMs = Math.max(pauseLeftMs, local?.uptimeLeftMs ?? 0);
    const isDone = leftMs <= 0 && (local !== undefined || !isOnTrial(this.state, instance));
    return { isReady, isDone, leftMs };
  }

  /** Whether a ready instance waits for its turn, or has not been reconciled in this generation. */
  isAnyWaiting(): boolean {
    return this.state.instances.some((each) =>
      each.want === "running" && this.isReady(each) &&
      (!this.#hasActed(each) || whyOutdated(this.state, each) !== undefined)
    );
  }

  /** Returns `RolloutSpec.progress`. */
  summarise(): string {
    return this.state.instances.map((each) => {
      const progress = each.want === "running" ? this.of(each) : undefined;
      return progress?.isDone ? "d" : progress?.isReady ? "r" : "u";
    }).join("");
  }

  #hasActed({ host }: Instance): boolean {
    return this.state.observed.get(host)?.acted === this.state.graph!.generation;
  }

  /** Returns how long an updated instance has been ready. A restart resets the time. */
  #doneForMs(key: string, instance: Instance): number {
    const nowMs = this.context.clock.monotonicMs();
    const seen = observedHere(this.state, instance)?.since ?? "";
    const known = this.doneSince.get(key);
    if (known?.seen === seen) return nowMs - known.atMs;
    this.doneSince.set(key, { seen, atMs: nowMs });
    return 0;
  }
}

/** The inverse of `ReplicaProgress.summarise`, for the instance at a position in the graph. */
export function summarisedProgress(summary: string, position: number): Progress {
  const isDone = summary[position] === "d";
  return { isReady: isDone || summary[position] === "r", isDone };
}
