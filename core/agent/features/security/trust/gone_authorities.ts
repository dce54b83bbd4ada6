import { formatServiceRef, type ServiceRef } from "../../../../base/mod.ts";
import type { AgentContext } from "../../../runtime/context/agent_context.ts";

/** A service is gone that was not there for so long: on a network's file system, one that is new may seem to be missing. */
const goneMs = 2 * 60_000;

/**
 * Removes the authorities of services that are gone. They go with their service, unless the host that removes it dies in the middle of
 * that, or has a version that knows of none. A later service of that name would trust whom the one before has trusted.
 */
export class GoneAuthorities {
  readonly #context: Pick<AgentContext, "clock" | "store">;
  /** Since when (monotonic) services with authorities have been missing. */
  #missing: ReadonlyMap<string, number> = new Map();

  constructor(context: Pick<AgentContext, "clock" | "store">) {
    this.#context = context;
  }

  /** Returns the services, of those that have authorities, that are not known to be gone. */
  async forget(refs: readonly ServiceRef[]): Promise<readonly ServiceRef[]> {
    const { clock, store } = this.#context;
    const there = new Set((await store.services()).map(formatServiceRef));
    const nowMs = clock.monotonicMs();
    const since = new Map<string, number>();
    const left: ServiceRef[] = [];
    for (const ref of refs) {
      const name = formatServiceRef(ref);
      if (there.has(name)) {
        left.push(ref);
        continue;
      }
      const sinceMs = this.#missing.get(name) ?? nowMs;
      const isGone = nowMs - sinceMs >= goneMs && await store.asked(ref).newest() === undefined;
      if (isGone) await store.removeTrusted(ref);
      else {
        since.set(name, sinceMs);
        left.push(ref);
      }
    }
    this.#missing = since;
    return left;
  }
}
