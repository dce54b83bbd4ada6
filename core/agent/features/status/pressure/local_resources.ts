import type { ServiceRef } from "../../../../base/mod.ts";
import type { AgentContext } from "../../../runtime/context/agent_context.ts";
import { ownedHere } from "../../../runtime/members/owned_resources.ts";

/** A resource in this host's ledger, without its prefix. */
export interface LocalResource {
  readonly ref: ServiceRef;
  readonly instance: string;
  readonly name: string;
}

/** Returns the resources of all services on this host that have a prefix such as `unit:`. */
export async function localResources(
  { own }: Pick<AgentContext, "own">,
  prefix: string,
): Promise<LocalResource[]> {
  return (await ownedHere({ own }, {})).flatMap(({ ref, instance, owned }) =>
    owned.filter((each) => each.startsWith(prefix)).map((each) => ({
      ref,
      instance,
      name: each.slice(prefix.length),
    }))
  );
}
