import { formatServiceRef } from "../../../base/mod.ts";
import type { EngineContext } from "../engine_context.ts";

/**
 * Returns the services that this host can skip at startup, with their graph generations. Such a service has no
 * instance, pending removal or leftover on this host. If in doubt, a service is not skipped.
 */
export async function servicesElsewhere(
  { hooks, host, own, summaries }: EngineContext,
): Promise<ReadonlyMap<string, number>> {
  const elsewhere = await summaries.elsewhere(host);
  // Read local storage last, because the host records everything it creates there first.
  const here = await Promise.all([own.ledger.services(), own.marked(), hooks.run("localServices")]);
  for (const ref of here.flat(2)) elsewhere.delete(formatServiceRef(ref));
  return elsewhere;
}
