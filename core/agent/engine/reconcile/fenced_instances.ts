import { fail, type WaitReason } from "../../../base/mod.ts";
import {
  durationMs,
  type Instance,
  isExclusive,
  type Step,
  stoppedByPolicy,
  whyNotExclusive,
} from "../../../plan/mod.ts";
import { instancesOf, isRemoved, type ServiceState } from "../../services/state/service_state.ts";
import type { EngineContext } from "../engine_context.ts";

/** How often a closed fence is checked again. This is about the heartbeat interval. */
const closedEveryMs = 2_000;

/**
 * Enforces the host's fence for instances that must not run while this host may be isolated.
 *
 * A machine can be paused for minutes without noticing. So a host that starts an exclusive instance first writes its
 * heartbeat and then reads the graph, and a host that takes over first writes the graph and then reads the heartbeat.
 * At least one host sees the other's write, as in Dekker's algorithm.
 */
export class FencedInstances {
  readonly #context: EngineContext;
  readonly #state: ServiceState;
  /** The time until a wait found by `blocked()` may end without a notification from another host. */
  leftMs = Infinity;

  constructor(context: EngineContext, state: ServiceState) {
    this.#context = context;
    this.#state = state;
  }

  /**
   * Returns the instances that must not start yet, because the fence is closed or they may still run on another host.
   * Running instances are not stopped.
   */
  async blocked(): Promise<ReadonlyMap<string, WaitReason>> {
    const blocked = new Map<string, WaitReason>();
    this.leftMs = Infinity;
    for (const each of this.#state.instances) {
      if (each.host !== this.#context.host || each.want !== "running") continue;
      const why = await this.#whyBlocked(each);
      if (why !== undefined) blocked.set(each.id, why);
    }
    return blocked;
  }

  /** Before a start step, registers the instance with the fence and confirms that no other host has taken it over. */
  async admit(step: Step): Promise<void> {
    if (step.gate !== "start") return;
    const { fence, host } = this.#context;
    const { ref, instances } = this.#state;
    const instance = instances.find((each) => each.id === step.item && each.host === host);
    const fenced = instance && this.#whyFenced(instance);
    if (fenced === undefined) return await fence.forget(ref, step.item);
    await fence.admit(ref, step, fenced);
    if (isExclusive(this.#state.graph!.spec.clout, instance!)) await this.#confirm(step, instance!);
  }

  /** Throws if the instance was moved to another host. */
  async #confirm(step: Step, { id, epoch }: Instance): Promise<void> {
    const { heartbeat, host, store } = this.#context;
    await heartbeat.beat();
    const isOurs = instancesOf(await store.graph(this.#state.ref).newest()).some((each) =>
      each.id === id && each.host === host && each.epoch === epoch && each.want === "running"
    );
    if (isOurs) return;
    fail("AGENT_FENCED", {
      what: `Cannot ${step.why}`,
      where: { host: this.#context.options.hostName, subject: id },
      why: "The instance is exclusive, and has been moved to another host",
      fix: "No action is needed: the agent applies the new placement automatically",
    });
  }

  async #whyBlocked(instance: Instance): Promise<WaitReason | undefined> {
    const fenced = this.#whyFenced(instance);
    if (fenced === undefined) return undefined;
    const { fence, membership } = this.#context;
    if (!fence.isOpen) {
      this.leftMs = Math.min(this.leftMs, closedEveryMs);
      const why = fence.stateCopy === "unconfirmed"
        ? `${fenced}, and its host is asking the other hosts whether the state was restored`
        : `${fenced}, and its host has not been able to write a heartbeat recently`;
      return { code: "WAIT_ISOLATED", why };
    }
    const state = this.#state;
    const { clout } = state.graph!.spec;
    if (!isExclusive(clout, instance)) return undefined;
    const before = state.instances.filter(({ id, host, want }) =>
      id === instance.id && host !== instance.host && want === "absent"
    );
    await Promise.all(before.map((each) => membership.look(each.host)));
    const found = whyNotExclusive(instance, state.instances, {
      isRemoved: (other) => isRemoved(state, other),
      stillMs: (other) => membership.stillMs(other),
      stopMs: durationMs(clout.vertexes.get(instance.vertex)?.properties.get("stop_timeout")),
    });
    if (found === undefined) return undefined;
    const { leftMs, ...why } = found;
    this.leftMs = Math.min(this.leftMs, leftMs);
    return why;
  }

  /** Returns why an instance must stop while its host is isolated, or `undefined` if it may keep running. */
  #whyFenced(instance: Instance): string | undefined {
    const { clout } = this.#state.graph!.spec;
    if (isExclusive(clout, instance)) return "it is exclusive";
    const policy = stoppedByPolicy(clout, instance);
    return policy && `policy "${policy}" stops it while its host is isolated`;
  }
}
