/** Finds the services that need a service because it serves their plugin. */
import { isSameService, mapConcurrently, type ServiceRef } from "../../../base/mod.ts";
import type { Edge } from "../../../clout/mod.ts";
import type { Instance } from "../../../plan/mod.ts";
import { skipDamaged, type Store } from "../../../store/mod.ts";
import {
  isRemoved,
  type Presence,
  readServiceState,
  type ServiceState,
} from "../state/service_state.ts";
import { isBuiltIn } from "./is_built_in.ts";
import type { PluginCatalog } from "./plugin_catalog.ts";
import type { PinnedPlugin } from "./plugin_resolver.ts";

const readsMax = 16;

interface Sources {
  readonly store: Store;
  readonly catalog: PluginCatalog;
  readonly membership: Presence;
}

/** A host on which a service needs a served plugin. */
export interface PluginUse {
  readonly client: ServiceRef;
  readonly host: string;
  readonly plugin: string;
  /** The node that serves the plugin. */
  readonly node: string;
}

/**
 * Returns the uses of the plugins that `server` serves. An instance that is being removed counts, because its removal needs the
 * plugin. Damaged services are skipped, so that they do not block changes to the server.
 */
export async function findPluginUses(sources: Sources, server: ServiceRef): Promise<PluginUse[]> {
  const { membership, store } = sources;
  const plugins = await pluginsServedBy(sources, server);
  if (plugins.length === 0) return [];
  const uses = await mapConcurrently(await store.services(), readsMax, async (ref) => {
    const state = await readServiceState(store, ref, membership).catch(skipDamaged);
    return state ? plugins.flatMap((plugin) => usesIn(state, plugin)) : [];
  });
  return uses.flat();
}

/** Includes earlier versions, to which services can still be pinned. */
async function pluginsServedBy(
  { catalog, store }: Sources,
  server: ServiceRef,
): Promise<PinnedPlugin[]> {
  const found = await mapConcurrently(await store.namespaces(), readsMax, async (namespace) => {
    const currents = await store.packages.currents(namespace, "plugin");
    const names = new Set(currents.filter((each) => !isBuiltIn(each)).map(({ name }) => name));
    const versions = names.size > 0 ? await store.packages.list(namespace, "plugin") : [];
    return await Promise.all(
      versions.filter(({ name }) => names.has(name))
        .map((each) => catalog.read(each).catch(skipDamaged)),
    );
  });
  return found.flat().filter((each) => each !== undefined)
    .filter(({ manifest: { servedBy } }) => servedBy && isSameService(servedBy.ref, server));
}

function usesIn(state: ServiceState, plugin: PinnedPlugin): PluginUse[] {
  const { digest, manifest: { name, servedBy } } = plugin;
  const ends = relationshipEnds(state, plugin);
  const isManaged = (each: Instance): boolean =>
    (each.pluginDigest === digest || ends.has(each.vertex)) &&
    !(each.want === "absent" && isRemoved(state, each));
  return [...new Set(state.instances.filter(isManaged).map(({ host }) => host))]
    .map((host) => ({ client: state.ref, host, plugin: name, node: servedBy!.node }));
}

/** Returns the vertexes on whose hosts the plugin implements a side of a relationship. */
function relationshipEnds(
  { asked, graph }: ServiceState,
  { digest, manifest: { name, realises } }: PinnedPlugin,
): Set<string> {
  if (graph === undefined || asked?.spec.plugins[name] !== digest) return new Set();
  const endsOf = (source: string, { target, types }: Edge): string[] =>
    realises.edges.filter(({ type }) => types.includes(type))
      .map(({ side }) => side === "source" ? source : target);
  return new Set(
    graph.spec.clout.vertexes.values()
      .flatMap(({ edges, id }) => edges.flatMap((edge) => endsOf(id, edge))),
  );
}
