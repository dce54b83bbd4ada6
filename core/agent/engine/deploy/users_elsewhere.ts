import { fail, formatServiceRef, mapAtOnce, type ServiceRef } from "../../../base/mod.ts";
import { otherNodesIn } from "../../../plan/mod.ts";
import { skipDamaged, type Store } from "../../../store/mod.ts";
import type { ServiceState } from "../../services/state/service_state.ts";
import { servicesAbove } from "./child_services.ts";

/** How many graphs are read at the same time. */
const readsMax = 16;

/** How many services are named. */
const namedMax = 5;

/** Refuses to delete a service that others connect to, unless they are below it and go too. Where it lets none connect, no other is read. */
export async function refuseUsedElsewhere(
  { ref, graph }: ServiceState,
  store: Pick<Store, "services" | "graph" | "asked">,
): Promise<void> {
  const nodes = [...graph?.spec.clout.vertexes.values() ?? []];
  if (!nodes.some((each) => [...each.capabilities.values()].some(({ isExternal }) => isExternal))) {
    return;
  }
  const others = (await store.services(ref.namespace)).filter((each) =>
    each.service !== ref.service
  );
  const used = await mapAtOnce(others, readsMax, async (other): Promise<ServiceRef[]> => {
    // A damaged service cannot be read. It must not keep others from being deleted.
    const clout = (await store.graph(other).listed().catch(skipDamaged))?.spec.clout;
    const named = clout ? [...otherNodesIn(clout).values()] : [];
    const isUser = named.some(({ service }) => service === ref.service);
    return isUser && !(await servicesAbove({ store }, other)).includes(ref.service) ? [other] : [];
  });
  const users = used.flat().map((each) => `"${formatServiceRef(each)}"`);
  if (users.length === 0) return;
  const more = users.length > namedMax ? ` and ${users.length - namedMax} more` : "";
  const name = formatServiceRef(ref);
  fail("AGENT_SERVICE_USED", {
    what: `Cannot delete service "${name}"`,
    why: `Other services connect to it: ${users.slice(0, namedMax).join(", ")}${more}`,
    fix:
      `Delete those first; or, to delete it all the same: khutulun service delete ${name} --confirm`,
  });
}
