import type { ServiceState } from "../../services/state/service_state.ts";
import type { EngineContext } from "../engine_context.ts";
import { isPartOf } from "./tombstones.ts";

/** Whether an instance is to stay on its host as it runs, and to be nobody's but the administrator's. */
export function isEjectedHere(
  { host }: Pick<EngineContext, "host">,
  each: ServiceState["instances"][number],
): boolean {
  return each.ejected === true && each.host === host;
}

/**
 * Forgets what this host has made for instances that were ejected. From then on nothing here takes them away: not this pass, which only
 * says that they are gone, and not the clean-up of what the state has no more. Doing it again is harmless.
 */
export async function letGo(
  context: Pick<EngineContext, "host" | "own">,
  { instances, ref }: Pick<ServiceState, "instances" | "ref">,
): Promise<void> {
  const ejected = instances.filter(({ ejected }) => ejected);
  if (ejected.length === 0) return;
  const staying = instances.filter(({ want, host }) => want !== "absent" && host === context.host);
  const known = await context.own.ledger.of(ref);
  // The far side of a relationship is here for an instance of another host.
  const items = [...known.keys()].filter((item) =>
    ejected.some(({ id }) => isPartOf(item, id)) && !staying.some(({ id }) => isPartOf(item, id))
  );
  await context.own.ledger.set(ref, items.map((item) => ({ item, resources: [] })));
}
