import { formatServiceRef } from "../../../base/mod.ts";
import type { EngineContext } from "../engine_context.ts";

/**
 * Returns the services that this host need not go over after it was away, with the generations of their graphs: nothing of them is
 * wanted here, or is still to go, and nothing of them is here. Where anything of that is in doubt, a service is left out.
 */
export async function servicesElsewhere(
  { hooks, host, own, summaries }: EngineContext,
): Promise<ReadonlyMap<string, number>> {
  const elsewhere = await summaries.elsewhere(host);
  // Asked last: what this host makes of a service is written there first.
  const here = await Promise.all([own.ledger.services(), own.marked(), hooks.run("localServices")]);
  for (const ref of here.flat(2)) elsewhere.delete(formatServiceRef(ref));
  return elsewhere;
}
