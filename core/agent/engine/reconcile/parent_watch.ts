import { type ServiceRef, toProblem } from "../../../base/mod.ts";
import { isBeingDeleted } from "../../services/state/being_deleted.ts";
import type { ServiceState } from "../../services/state/service_state.ts";
import { whyWithParent } from "../deploy/child_services.ts";
import type { Deployer } from "../deploy/deployer.ts";
import type { EngineContext } from "../engine_context.ts";

/**
 * A parent that is not there was deleted by a host that knew nothing of its children. It is believed after so long: what is restored
 * from a backup may come one by one.
 */
const absentMs = 60_000;

/**
 * Has a child service deleted whose parent is, by the hosts that run it. Whoever deletes the parent does so first; this is for where that
 * host died in the middle of it, or has an older version.
 */
export class ParentWatch {
  readonly #context: EngineContext;
  readonly #deployer: Pick<Deployer, "delete">;
  #parent: ServiceRef | undefined;
  /** Since when (monotonic) there has been no such service. */
  #absentSinceMs: number | undefined;

  constructor(context: EngineContext, deployer: Pick<Deployer, "delete">) {
    this.#context = context;
    this.#deployer = deployer;
  }

  /** Whether a service is the parent of this one. */
  isOf({ namespace, service }: ServiceRef): boolean {
    return this.#parent?.namespace === namespace && this.#parent.service === service;
  }

  /** Returns when to look again, where the next pass would be too late. */
  async look(state: ServiceState): Promise<number | undefined> {
    const { ref, asked } = state;
    const parent = asked?.spec.asked.parent;
    this.#parent = parent && { namespace: ref.namespace, service: parent.service };
    if (this.#parent === undefined) return undefined;
    try {
      if (await isBeingDeleted(this.#context.store, state)) return undefined;
      return await this.#lookAt(this.#parent, ref);
    } catch (error) {
      // The service itself is kept as it is wanted all the same.
      const { what, why } = toProblem(error, "look at the parent of a child service");
      this.#context.logger.log("warning", what, { ...ref, why });
      return undefined;
    }
  }

  async #lookAt(parent: ServiceRef, ref: ServiceRef): Promise<number | undefined> {
    const { clock, store } = this.#context;
    const asked = await store.asked(parent).newest();
    if (asked) {
      this.#absentSinceMs = undefined;
      if (!asked.spec.deleting) return undefined;
      const graph = await store.graph(parent).newest();
      if (!await isBeingDeleted(store, { ref: parent, asked, graph })) return undefined;
    } else {
      this.#absentSinceMs ??= clock.monotonicMs();
      const leftMs = this.#absentSinceMs + absentMs - clock.monotonicMs();
      if (leftMs > 0) return leftMs;
    }
    await this.#deployer.delete(ref, { why: whyWithParent(parent), confirm: true });
    return undefined;
  }
}
