/**
 * The installer: installs, upgrades and removes the agent's systemd unit, and configures the host's DNS resolver. It
 * runs in the CLI process, and never touches a service.
 *
 * `planInstall` turns an `InstallRequest` and `InstallFacts` into printable, repeatable steps, and `executeInstall`
 * runs them.
 */
export { agentUnit, type AgentUnitOptions } from "./agent_unit.ts";
export { type InstallFacts, type InstallRequest, planInstall } from "./plan_install.ts";
export {
  asksHost,
  chooseResolver,
  type HostResolver,
  namesPaths,
  namesSteps,
  noNamesSteps,
  type ResolverFacts,
} from "./names_steps.ts";
export { executeInstall, type InstallPorts } from "./execute_install.ts";
export {
  type InstalledPaths,
  installedPaths,
  packagedExecutable,
  programOf,
} from "./installed_paths.ts";
export {
  type InstallOptions,
  installSteps,
  uninstallSteps,
  upgradeSteps,
} from "./install_steps.ts";
export { isUnitStarting, type UnitWatchOptions, watchAgentUnit } from "./unit_watch.ts";
