import type { AgentContext } from "../runtime/context/agent_context.ts";
import { Listeners } from "./claims/listeners.ts";
import { SnapshotBuilder } from "./items/snapshots.ts";
import type { Language } from "./packages/language.ts";
import { PluginCatalog } from "./packages/plugin_catalog.ts";
import { PluginServers } from "./packages/plugin_servers.ts";
import { ProfileCatalog } from "./packages/profiles.ts";
import { SubstituteCatalog } from "./packages/substitutes.ts";
import { PathFaults } from "./path/path_faults.ts";
import { SummaryCache } from "./state/summary_cache.ts";
import { ServiceSummaries } from "./state/summaries.ts";
import { UserIds } from "./users/user_ids.ts";

/** The runtime's context, with the registered packages and the read models of services. */
export interface ServicesContext extends AgentContext {
  readonly catalog: PluginCatalog;
  readonly profiles: ProfileCatalog;
  readonly substitutes: SubstituteCatalog;
  readonly language: Language;
  readonly snapshots: SnapshotBuilder;
  readonly summaries: ServiceSummaries;
  readonly listeners: Listeners;
  readonly pathFaults: PathFaults;
  /** Absent if this agent creates no accounts. */
  readonly userIds?: UserIds;
}

export function createServicesContext(context: AgentContext, language: Language): ServicesContext {
  const { cluster, files, membership, options: { own, version }, processes, store } = context;
  const { isRelocated, mode } = context.options;
  const userIds = mode === "system" && !isRelocated ? new UserIds(store, processes) : undefined;
  return {
    ...context,
    userIds,
    catalog: new PluginCatalog(
      store,
      new PluginServers(context),
      () => context.bus.requestReconcile("all", "plugins"),
    ),
    profiles: new ProfileCatalog(store),
    substitutes: new SubstituteCatalog(store),
    language,
    snapshots: new SnapshotBuilder(store, language, membership, cluster.name, userIds),
    summaries: new ServiceSummaries(
      store,
      membership,
      new SummaryCache(files, { own, version, cluster: cluster.id }),
    ),
    listeners: new Listeners(files, processes),
    pathFaults: new PathFaults(context),
  };
}
