import type { ServiceRef } from "../../../base/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";

/** Requests a reconcile of a service on all hosts, after a secret, a certificate or the confinement has changed. */
export async function reconcileOnAllHosts(
  { bus, membership, store }: AgentContext,
  ref: ServiceRef,
  reason: "certificate" | "confinement" | "secret",
): Promise<void> {
  const generation = (await store.graph(ref).listed())?.generation;
  if (generation === undefined) return;
  bus.requestReconcile(ref, reason);
  membership.hint({ ref, generation });
}
