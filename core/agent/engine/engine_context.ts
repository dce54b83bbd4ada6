import type { PacketPath } from "../../ports/mod.ts";
import type { PeerAddresses } from "../runtime/members/peer_addresses.ts";
import type { HostCheckPlugins } from "../services/packages/host_check_plugins.ts";
import type { RequirementChecker } from "../services/packages/requirement_checker.ts";
import type { ServicesContext } from "../services/services_context.ts";
import type { BackgroundCommandTracker } from "./execute/background_commands.ts";
import type { ScriptCommands } from "./execute/script_commands.ts";
import type { HostFolders } from "./execute/host_folders.ts";
import type { HookChain } from "./hook_chain.ts";
import type { ReconcileHooks } from "./hooks.ts";
import type { HostPlanner } from "./host_plan/host_planner.ts";
import type { PluginResults } from "./host_plan/plugin_results.ts";
import type { RolloutSummaries } from "./reconcile/rolling_update/rollout_summaries.ts";
import type { DeployHooks } from "./deploy_hooks.ts";
import type { ContainerChecks } from "../services/items/container_checks.ts";

/** The context of the services layer, with the planners and the hooks of the features. */
export interface EngineContext extends ServicesContext {
  readonly planner: HostPlanner;
  /** Plans for an empty host. */
  readonly freshPlanner: HostPlanner;
  readonly peerAddresses: PeerAddresses;
  readonly pluginResults: PluginResults;
  readonly backgroundCommands: BackgroundCommandTracker;
  readonly scripts: ScriptCommands;
  readonly hostChecks: HostCheckPlugins;
  readonly requirementChecker: RequirementChecker;
  readonly folders: HostFolders;
  readonly containerChecks: ContainerChecks;
  readonly packetPath?: PacketPath;
  readonly rollouts: RolloutSummaries;
  readonly hooks: HookChain<ReconcileHooks>;
  readonly deployHooks: HookChain<DeployHooks>;
}
