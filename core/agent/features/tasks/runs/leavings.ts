import { formatServiceRef, type ServiceRef } from "../../../../base/mod.ts";
import type { Instance } from "../../../../plan/mod.ts";
import { type LeftOfInstance, type LeftSpec, skipDamaged } from "../../../../store/mod.ts";
import { instancesOf } from "../../../services/state/service_state.ts";
import type { DeployContext } from "../../../engine/deploy/deploy_context.ts";

/** Keeps what runs leave on this host for the time after them. */
export class Leavings {
  readonly #context: Pick<DeployContext, "bus" | "host" | "recent" | "store">;
  /** One change after the other for each service. */
  readonly #writing = new Map<string, Promise<void>>();

  constructor(context: Pick<DeployContext, "bus" | "host" | "recent" | "store">) {
    this.#context = context;
  }

  /** Changes what is left for an instance; its attributes follow with the next look at it, which is asked for. */
  async change(
    ref: ServiceRef,
    { id, epoch }: Pick<Instance, "id" | "epoch">,
    decide: (before: LeftOfInstance | undefined) => Omit<LeftOfInstance, "epoch">,
  ): Promise<void> {
    await this.#write(ref, (spec) => {
      const known = spec.instances[id];
      const before = known?.epoch === epoch ? known : undefined;
      return { ...spec, instances: { ...spec.instances, [id]: { ...decide(before), epoch } } };
    });
    this.#context.recent.forget(ref);
    this.#context.bus.publish({ kind: "ended", ref });
  }

  /** Notes which event a trigger has seen last. */
  see(ref: ServiceRef, seen: Readonly<Record<string, string>>): Promise<void> {
    return this.#write(ref, (spec) => ({ ...spec, seen }));
  }

  async of(ref: ServiceRef): Promise<LeftSpec> {
    const { host, store } = this.#context;
    return await store.runs.left(ref, host).read().catch(skipDamaged) ?? { instances: {} };
  }

  async #write(ref: ServiceRef, decide: (before: LeftSpec) => LeftSpec): Promise<void> {
    const key = formatServiceRef(ref);
    const before = this.#writing.get(key) ?? Promise.resolve();
    const writing = before.catch(() => {}).then(async () => {
      const { host, store } = this.#context;
      const graph = await store.graph(ref).listed();
      if (graph === undefined) return; // of a service that is gone nothing may be written
      const here = new Set(
        instancesOf(graph).filter((each) => each.host === host).map(({ id }) => id),
      );
      const spec = decide(await this.of(ref));
      const instances = Object.fromEntries(
        Object.entries(spec.instances).filter(([id]) => here.has(id)),
      );
      await store.runs.left(ref, host).write({ ...spec, instances });
    });
    this.#writing.set(key, writing);
    try {
      await writing;
    } finally {
      if (this.#writing.get(key) === writing) this.#writing.delete(key);
    }
  }
}
