import type { ServiceRef } from "../../../base/mod.ts";
import type { EngineContext } from "../engine_context.ts";

/** Notifies the other hosts, and the other services on this host, that this host has written a new status of a service. */
export function notifyStatus(
  { bus, host, membership }: Pick<EngineContext, "bus" | "host" | "membership">,
  ref: ServiceRef,
  generation: number,
): void {
  membership.hint({ ref, generation, observer: host });
  bus.publish({ kind: "reported", ref });
}
