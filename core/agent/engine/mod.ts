/**
 * The engine turns requests into graphs (`deploy/`), and makes this host match the graphs (`reconcile/`). It asks plugins for steps
 * (`host_plan/`) and runs them (`execute/`). It imports no feature: features extend it through `Feature` and its hooks.
 */

import type { HostFacts } from "../../plugin/mod.ts";
import { fileClock } from "../../store/mod.ts";
import type { AgentPorts } from "../runtime/context/agent_ports.ts";
import { filesAt } from "../runtime/context/files_at.ts";
import { PeerAddresses } from "../runtime/members/peer_addresses.ts";
import {
  type HostServices,
  httpService,
  PluginInvoker,
  withCachedVersions,
} from "../../plugin_host/mod.ts";
import { HostCheckPlugins } from "../services/packages/host_check_plugins.ts";
import { RequirementChecker } from "../services/packages/requirement_checker.ts";
import type { ServicesContext } from "../services/services_context.ts";
import { Deployer } from "./deploy/deployer.ts";
import type { EngineContext } from "./engine_context.ts";
import { emptyFiles, idleProcesses } from "./execute/empty_host.ts";
import { BackgroundCommandTracker } from "./execute/background_commands.ts";
import type { Feature } from "./feature.ts";
import { ScriptCommands } from "./execute/script_commands.ts";
import { HostFolders } from "./execute/host_folders.ts";
import { HookChain } from "./hook_chain.ts";
import type { ReconcileHooks } from "./hooks.ts";
import { HostPlanner } from "./host_plan/host_planner.ts";
import { lookupService } from "./host_plan/lookup_service.ts";
import { PluginResults } from "./host_plan/plugin_results.ts";
import { RenderedFiles } from "./host_plan/rendered_files.ts";
import { RolloutSummaries } from "./reconcile/rolling_update/rollout_summaries.ts";
import { CheckCleanup } from "../services/items/check_cleanup.ts";
import { ContainerChecks } from "../services/items/container_checks.ts";

/** The context that a feature's factory receives. */
export interface Kernel extends EngineContext {
  readonly ports: AgentPorts;
  readonly deployer: Deployer;
}

export function createKernel(
  services: ServicesContext,
  ports: AgentPorts,
  { facts, writer }: {
    readonly facts: HostFacts;
    readonly writer: Parameters<typeof fileClock>[0]["writer"];
  },
): Kernel {
  const { catalog, clock, files, logger, options, processes, random, stateFiles, store, counters } =
    services;
  const peerAddresses = new PeerAddresses(services);
  const localClock = fileClock({ clock, random, files, writer, root: options.own });
  const stateClock = fileClock({ clock, random, files: stateFiles, writer, root: options.state });
  const hostServices: HostServices = {
    kept: (ref) => store.kept(ref),
    peers: (but) => peerAddresses.but(but),
    http: httpService(ports.http),
    fileNowMs: (path) => path.startsWith(`${options.state}/`) ? stateClock() : localClock(),
    lookup: lookupService(services, facts),
    measure: (plugin, call) => counters.timePlugin(plugin, clock, call),
  };
  const shared = [ports.pluginRuntime, logger, catalog, hostServices] as const;
  const roots = { files, stateFiles, state: options.state };
  const run = withCachedVersions(processes, files);
  const invoker = new PluginInvoker((path) => filesAt(path, roots), { run }, ...shared);
  const freshInvoker = new PluginInvoker(emptyFiles, idleProcesses(processes), ...shared);
  const renderedFiles = new RenderedFiles(ports, facts);
  const pluginResults = new PluginResults(clock, ports.unitWatch, catalog);
  const hooks = new HookChain<ReconcileHooks>();
  const folders = new HostFolders(services, options.paths.data, options.boot);
  const scripts = new ScriptCommands(services, (secret) => hooks.first("openSecret", secret)!);
  const context: EngineContext = {
    ...services,
    containerChecks: new ContainerChecks(
      processes,
      files,
      new CheckCleanup(clock, processes, options.mode),
    ),
    folders,
    hooks,
    scripts,
    deployHooks: new HookChain(),
    rollouts: new RolloutSummaries(services),
    packetPath: ports.packetPath,
    hostChecks: new HostCheckPlugins(services, ports.pluginRuntime),
    requirementChecker: new RequirementChecker(services),
    peerAddresses,
    pluginResults,
    planner: new HostPlanner(invoker, facts, { pluginResults, renderedFiles, hooks }),
    freshPlanner: new HostPlanner(freshInvoker, facts, { renderedFiles }),
    backgroundCommands: new BackgroundCommandTracker({
      ...services,
      background: ports.background,
      folders,
      scripts,
    }),
  };
  return { ...context, ports, deployer: new Deployer(context) };
}

/** Installs the hooks of the features. Hooks run in the order of `features`. */
export function installHooks(context: EngineContext, features: readonly Feature[]): void {
  context.hooks.all.push(...features.flatMap(({ hooks }) => hooks ?? []));
  context.deployHooks.all.push(...features.flatMap(({ deployHooks }) => deployHooks ?? []));
  context.snapshots.install(features.flatMap(({ extendSnapshot }) => extendSnapshot ?? []));
  context.freshPlanner.hooks.all.push(...features.flatMap(({ hooks }) => hooks?.onEmptyHost ?? []));
}
