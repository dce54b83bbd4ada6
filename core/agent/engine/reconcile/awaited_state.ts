/** Keeps a pass's view of a service current for the items on other hosts that the pass waits for. Reads only the statuses of their hosts. */
import { Mutex } from "../../../base/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import {
  readDesiredState,
  type ServiceState,
  withStatuses,
} from "../../services/state/service_state.ts";

/** Statuses are polled, because a notification can be lost. */
const maxAgeMs = 1_000;

export class AwaitedState {
  readonly #ids = new Set<string>();
  readonly #mutex = new Mutex();
  #current: ServiceState;
  #readMs: number;
  /** Whether `current` can also answer for items that have not been awaited yet. */
  #isComplete: boolean;

  constructor(
    private readonly context: Pick<AgentContext, "clock" | "host" | "membership" | "store">,
    state: ServiceState,
  ) {
    this.#current = state;
    this.#isComplete = !state.isPartlyRead;
    this.#readMs = context.clock.monotonicMs();
  }

  get current(): ServiceState {
    return this.#current;
  }

  /** Makes `current` cover these items, in addition to the items of earlier calls. */
  refresh(ids: readonly string[]): Promise<void> {
    const { clock, host, membership, store } = this.context;
    return this.#mutex.run(async () => {
      const isCovered = this.#isComplete || ids.every((id) => this.#ids.has(id));
      for (const id of ids) this.#ids.add(id);
      if (isCovered && clock.monotonicMs() - this.#readMs < maxAgeMs) return;
      // If a read fails, the next call must repeat it.
      this.#readMs = -Infinity;
      const desired = await readDesiredState(store, this.#current.ref, membership);
      const hosts = this.#awaitedHosts(desired) ?? await store.observers(desired.ref);
      this.#current = await withStatuses(store, desired, [...new Set([host, ...hosts])]);
      this.#readMs = clock.monotonicMs();
      this.#isComplete = false;
    });
  }

  /** Records that a host has written a status, or that the graph has changed (""). Returns whether an awaited item may have changed. */
  recordChange(host: string): boolean {
    if (this.#current.onlyHost) return false;
    this.#isComplete = false;
    if (host !== "" && this.#awaitedHosts(this.#current)?.includes(host) === false) return false;
    this.#readMs = -Infinity;
    return true;
  }

  /** Returns `undefined` if an item is not an instance, because any host may report a relationship. */
  #awaitedHosts({ instances }: Pick<ServiceState, "instances">): string[] | undefined {
    const awaited = instances.filter(({ id }) => this.#ids.has(id));
    const areInstances = new Set(awaited.map(({ id }) => id)).size === this.#ids.size;
    return areInstances ? awaited.map(({ host }) => host) : undefined;
  }
}
