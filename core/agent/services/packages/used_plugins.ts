import type { Clout } from "../../../clout/mod.ts";
import { scriptPlugin } from "../items/edge_items.ts";
import { isRemoved, type ServiceState } from "../state/service_state.ts";
import { PluginResolver } from "./plugin_resolver.ts";

/**
 * Selects the plugins to which a request pins its service, so that an unrelated plugin is no change and can be removed. The
 * plugins of the deployed graph count as used, because they remove its instances.
 *
 * @param kept The names of the plugins that are pinned even if they are unused.
 */
export function usedPlugins(
  available: PluginResolver,
  state: ServiceState,
  clout: Clout,
  kept: Iterable<string>,
): PluginResolver {
  const names = new Set([
    ...kept,
    scriptPlugin,
    ...namesIn(available, clout),
    ...state.graph ? namesIn(available, state.graph.spec.clout) : [],
    ...state.instances.filter((each) => each.want !== "absent" || !isRemoved(state, each))
      .map(({ plugin }) => plugin),
  ]);
  for (const name of names) {
    for (const called of available.named(name)?.manifest.calls ?? []) names.add(called);
  }
  return new PluginResolver(available.all.filter(({ manifest }) => names.has(manifest.name)));
}

/**
 * Adds plugins for a graph that was compiled without a deploy, because another input value may create the first node of a type.
 * The types of the deployed graph keep their plugins.
 */
export function withPluginsOfNewTypes(
  pinned: PluginResolver,
  current: PluginResolver,
  state: ServiceState,
  clout: Clout,
): PluginResolver {
  const replacing = state.graph ? namesIn(current, state.graph.spec.clout) : [];
  const others = current.all.filter(({ manifest: { name } }) =>
    !pinned.named(name) && !replacing.includes(name)
  );
  const available = new PluginResolver([...pinned.all, ...others]);
  return usedPlugins(available, state, clout, Object.keys(pinned.pins));
}

function namesIn(resolver: PluginResolver, { service, vertexes }: Clout): string[] {
  const implementing = [...vertexes.values()].flatMap(({ types, edges }) => [
    resolver.forNode(types),
    ...edges.map((edge) => resolver.forEdge(edge.types, "source")),
    ...edges.map((edge) => resolver.forEdge(edge.types, "target")),
  ]);
  const delegates = service.policies.map(({ properties }) => properties.get("plugin"));
  return [
    ...implementing.flatMap((each) => each?.manifest.name ?? []),
    ...delegates.filter((each) => typeof each === "string"),
  ];
}
