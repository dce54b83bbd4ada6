import type { ServiceRef } from "../../../../base/mod.ts";
import type { AgentContext } from "../../../runtime/context/agent_context.ts";
import { runHint } from "../../../runtime/members/hint_text.ts";

/** Notifies all hosts that a run has changed. The hint names the run, because a listing on NFS may not show the run for a while. */
export async function tellRuns(
  { bus, membership, store }: Pick<AgentContext, "bus" | "membership" | "store">,
  { ref, id }: { readonly ref: ServiceRef; readonly id: string },
): Promise<void> {
  const generation = (await store.graph(ref).listed())?.generation ?? 0;
  membership.hint(runHint(ref, generation, id));
  bus.publish({ kind: "run", ref, id });
}
