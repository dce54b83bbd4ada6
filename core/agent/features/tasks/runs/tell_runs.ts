import type { ServiceRef } from "../../../../base/mod.ts";
import type { DeployContext } from "../../../engine/deploy/deploy_context.ts";

/** Stands in place of a host: what instances are like has not changed, so nothing but this run is to be looked at. */
const prefix = "run-";

/** Returns the run that a word is about; nothing where it is about a host. */
export function runIn(host: string): string | undefined {
  return host.startsWith(prefix) ? host.slice(prefix.length) : undefined;
}

/** Has all hosts look at a run at once. They are told its id: on a network's file system a listing may not show it for a while. */
export async function tellRuns(
  { bus, membership, store }: Pick<DeployContext, "bus" | "membership" | "store">,
  { ref, id }: { readonly ref: ServiceRef; readonly id: string },
): Promise<void> {
  const host = prefix + id;
  const generation = (await store.graph(ref).listed())?.generation ?? 0;
  membership.hint({ ref, generation, observer: host });
  bus.publish({ kind: "observed", ref, host });
}
