import type { AgentOptions } from "../agent/mod.ts";
import type { AgentPaths } from "../api/mod.ts";
import type { HostPlatform } from "../platform/host/mod.ts";
import { version } from "./version.ts";

/** The default ports for communication between hosts. */
const gossipPort = 7946;
const apiPort = 7947;

/** The address of the agent's DNS server, which the host's resolver queries for cluster names. */
const names = { host: "127.0.0.1", port: 7953 };

/**
 * Builds the agent's options. The listen address is filled in later, once it is known. An agent with a custom root
 * directory uses free ports, so that several agents can run on one machine.
 */
export function agentOptions(
  world: HostPlatform,
  mode: "system" | "user",
  paths: AgentPaths,
  isRelocated: boolean,
): AgentOptions {
  const { systemd, machine, boot, facts, problems } = world;
  const hostName = Deno.env.get("KHUTULUN_HOST") || world.hostName;
  return {
    version,
    listen: {
      gossip: { host: "", port: isRelocated ? 0 : gossipPort },
      api: { host: "", port: isRelocated ? 0 : apiPort },
      ...(!isRelocated && { names }),
    },
    state: paths.state,
    own: paths.own,
    stateBackups: `${paths.own}/state-backups`,
    config: paths.config,
    mode,
    systemd,
    isRelocated,
    hostName,
    ...(machine !== undefined && { machine }),
    boot,
    facts,
    paths: {
      units: paths.units,
      unitsLinked: !paths.areUnitsSearched,
      ...(paths.quadlets !== undefined && { quadlets: paths.quadlets }),
      data: paths.data,
      runtime: paths.runtime,
      logs: paths.logs,
    },
    machineProblems: problems,
  };
}
