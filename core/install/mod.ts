/**
 * The installer: installs, upgrades and removes the agent's systemd unit, and configures the host's DNS resolver. It
 * runs in the CLI process, and never touches a service.
 *
 * `planInstall` turns an `InstallRequest` and `InstallFacts` into printable, repeatable steps, and `executeInstall`
 * runs them.
 */
export { agentUnit } from "./agent_unit.ts";
export { type InstallFacts, type InstallRequest, planInstall } from "./plan_install.ts";
export { chooseResolver, dnsConfigPaths, usesHostResolver } from "./dns_steps.ts";
export {
  nfsGuardPaths,
  nfsGuardSteps,
  nfsGuardUnit,
  nfsGuardUnitName,
  removeNfsGuardSteps,
} from "./nfs_guard_steps.ts";
export { executeInstall } from "./execute_install.ts";
export { executableInUnit, installedPaths, packagedExecutable } from "./installed_paths.ts";

export { isUnitStarting, type UnitWatchOptions, watchAgentUnit } from "./unit_watch.ts";
export { updateState } from "./agent_unit.ts";
export { detachShareStep, rewriteUnitSteps } from "./install_steps.ts";
