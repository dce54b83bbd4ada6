import type { ServiceRef } from "../../../base/mod.ts";
import type { Clout } from "../../../clout/mod.ts";
import { type HostInventory, hostLocalNodes, nodesOnEachHost } from "../../../plan/mod.ts";
import { isDamaged } from "../../../store/mod.ts";
import { readCallers } from "../../services/items/find_callers.ts";
import { findPluginUses } from "../../services/packages/plugin_users.ts";
import type { EngineContext } from "../engine_context.ts";

/**
 * Adds `usedLocally` to the draining hosts, so that a `host_local` replica or a plugin's server stops after its clients. A draining
 * host replans its services periodically, which removes the replica after the last client has left.
 */
export async function withLocalClients(
  context: EngineContext,
  ref: ServiceRef,
  clout: Clout,
  hosts: readonly HostInventory[],
): Promise<readonly HostInventory[]> {
  const { store, membership: presence } = context;
  const nodes = nodesOnEachHost(clout);
  if (nodes.length === 0 || !hosts.some(({ isDraining }) => isDraining)) return hosts;
  // A damaged service must not block changes to this service.
  const onError = (error: unknown): undefined => {
    if (!isDamaged(error)) throw error;
  };
  const local = hostLocalNodes(clout);
  const callers = local.size > 0 ? await readCallers(ref, clout, { store, presence, onError }) : [];
  const clients = [
    ...callers.filter(({ node }) => local.has(node)),
    ...await findPluginUses(context, ref),
  ];
  return hosts.map((host) => {
    const isUsed = (node: string) =>
      clients.some((each) => each.node === node && each.host === host.id);
    return host.isDraining ? { ...host, usedLocally: nodes.filter(isUsed) } : host;
  });
}
