/** The needs of the services whose plugins the changed service serves, as facts for the impact. */
import type { FactsChange, Need, Provision } from "../../../plan/mod.ts";
import { findPluginUses } from "../../services/packages/plugin_users.ts";
import type { AssessedChange, PlacedGraph } from "../deploy_hooks.ts";
import type { EngineContext } from "../engine_context.ts";

export async function pluginFacts(
  context: EngineContext,
  { after, before, isUnattended, state: { ref } }: AssessedChange,
): Promise<FactsChange> {
  if (before === undefined || isUnattended) return {};
  const [old, next] = [possibleServers(before), after ? possibleServers(after) : []];
  const running = new Set(next.filter(({ pause }) => !pause).map(({ key }) => key));
  const kept = new Set(next.map(({ key }) => key));
  if (old.every(({ key, pause }) => (pause ? kept : running).has(key))) return {};
  // A client that is deleted together with this service counts too, because its deletion needs the plugin.
  const needs = (await findPluginUses(context, ref)).map(({ host, plugin, ...use }): Need => (
    { ...use, kind: "server", keys: [keyOf(use.node, host)], plugin: { name: plugin, host } }
  ));
  return { before: { provisions: old }, after: { provisions: next }, needs };
}

/** Returns a provision for each instance that has a directory, and so can have a plugin's socket. */
function possibleServers({ clout, instances }: PlacedGraph): Provision[] {
  return instances.flatMap(({ host, vertex, want }): Provision[] => {
    const node = clout.vertexes.get(vertex);
    if (want === "absent" || !node?.edges.some(({ name }) => name === "directory")) return [];
    return [{ key: keyOf(node.name, host), ...(want === "stopped" && { pause: "stops" }) }];
  });
}

function keyOf(node: string, host: string): string {
  return JSON.stringify(["plugin", node, host]);
}
