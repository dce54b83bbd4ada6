import { formatServiceRef, Mutex, type ServiceRef } from "../../../../base/mod.ts";
import type { Instance } from "../../../../plan/mod.ts";
import {
  type InstanceRunStateSpec,
  type PersistedRunStateSpec,
  skipDamaged,
} from "../../../../store/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import { instancesOf } from "../../../services/state/service_state.ts";

/**
 * Persists the state that outlives runs on this host: script outputs, node states, and the last event of each trigger.
 */
export class PersistedRunState {
  readonly #context: Pick<EngineContext, "bus" | "host" | "store">;
  /** Serializes the changes of each service. */
  readonly #mutex = new Mutex();

  constructor(context: Pick<EngineContext, "bus" | "host" | "store">) {
    this.#context = context;
  }

  /** Updates an instance's run state, and requests a reconcile, which updates the instance's attributes. */
  async change(
    ref: ServiceRef,
    { id, epoch }: Pick<Instance, "id" | "epoch">,
    decide: (before: InstanceRunStateSpec | undefined) => Omit<InstanceRunStateSpec, "epoch">,
  ): Promise<void> {
    await this.#write(ref, (spec) => {
      const known = spec.instances[id];
      const before = known?.epoch === epoch ? known : undefined;
      return { ...spec, instances: { ...spec.instances, [id]: { ...decide(before), epoch } } };
    });
    this.#context.bus.requestReconcile(ref, "run-output");
  }

  /** Records the last event that each trigger has handled. */
  recordEvents(ref: ServiceRef, seen: Readonly<Record<string, string>>): Promise<void> {
    return this.#write(ref, (spec) => ({ ...spec, seen }));
  }

  async of(ref: ServiceRef): Promise<PersistedRunStateSpec> {
    const { host, store } = this.#context;
    return await store.runs.left(ref, host).read().catch(skipDamaged) ?? { instances: {} };
  }

  #write(
    ref: ServiceRef,
    decide: (before: PersistedRunStateSpec) => PersistedRunStateSpec,
  ): Promise<void> {
    return this.#mutex.run(async () => {
      const { host, store } = this.#context;
      const graph = await store.graph(ref).listed();
      if (graph === undefined) return; // The service was deleted.
      const here = new Set(
        instancesOf(graph).filter((each) => each.host === host).map(({ id }) => id),
      );
      const spec = decide(await this.of(ref));
      const instances = Object.fromEntries(
        Object.entries(spec.instances).filter(([id]) => here.has(id)),
      );
      await store.runs.left(ref, host).write({ ...spec, instances });
    }, formatServiceRef(ref));
  }
}
