/** Checks of a host's identity: its machine, mode and name, and whether an agent with that name is alive. */

import { fail, message, problem, suggest } from "../../../../base/mod.ts";
import type { Clock, Files, Logger } from "../../../../ports/mod.ts";
import {
  type AgentSpec,
  type ClusterSpec,
  isShared,
  mountOf,
  type Store,
} from "../../../../store/mod.ts";
import type { AgentOptions } from "../../../runtime/context/agent_ports.ts";
import { readMounts } from "../../data/directories/read_mounts.ts";
import { hostIdOf } from "./seed.ts";

/**
 * Rejects an `agent.yaml` that another machine wrote to a shared home directory. On a local disk, a different machine
 * id only means that the id changed or the machine was replaced. In system mode, a file server holds the files of a
 * single (diskless) machine.
 */
export async function checkMachine(
  files: Pick<Files, "readText" | "realPath">,
  { config, machine, mode }: Pick<AgentOptions, "config" | "machine" | "mode">,
  known: Pick<AgentSpec, "host" | "machine">,
): Promise<void> {
  if (mode === "system") return;
  if (known.machine === undefined || machine === undefined || known.machine === machine) return;
  const mount = mountOf(await readMounts(files), await files.realPath(config));
  if (!mount || !isShared(mount)) return;
  fail("AGENT_OTHER_MACHINE", {
    what: `Cannot run as host "${known.host}": another machine uses that identity`,
    where: { subject: `${config}/agent.yaml` },
    why: `Both machines have this file from "${mount.source}"`,
    fix: "Run the agent as root, in system mode: its files are then on the machine's own disk. " +
      'If this machine has replaced the other one, delete the line "machine" there',
  });
}

/** Rejects an agent whose mode differs from the cluster's, because the modes cannot manage each other's files. */
export function checkMode(cluster: ClusterSpec, options: Pick<AgentOptions, "mode">): void {
  if (cluster.mode === options.mode) return;
  fail("AGENT_WRONG_MODE", {
    what: `Cannot run the agent in ${options.mode} mode`,
    why: `Cluster "${cluster.name}" was seeded in ${cluster.mode} mode`,
    fix: cluster.mode === "system"
      ? "Run the agent as root"
      : "Run the agent as the cluster's user",
  });
}

/**
 * Keeps the name with which the host joined, because certificates, claims and placements use it. Warns if the machine
 * was renamed.
 */
export function withClusterHostName(
  options: AgentOptions,
  host: string,
  logger: Pick<Logger, "log">,
): AgentOptions {
  const machine = hostIdOf(options);
  if (machine === host) return { ...options, hostName: host };
  const renamed = problem("AGENT_RENAMED", {
    severity: "warning",
    what:
      `This machine was renamed to "${machine}", but its cluster still knows it as host "${host}"`,
    why:
      "A host keeps the name with which it joined: its certificate and its instances use that name",
    fix: message(
      `Nothing to do. To rename the host to "${machine}": `,
      suggest(`host drain ${host}`),
      ", and there ",
      suggest("leave", "host"),
      ", then ",
      suggest("join TOKEN", "host"),
    ),
  });
  logger.log("warning", renamed.what, { why: renamed.why, fix: renamed.fix });
  const machineProblems = [...options.machineProblems ?? [], renamed];
  return { ...options, hostName: host, machineProblems };
}

/** Whether a host's heartbeat changes within `withinMs`, as measured by the local clock. */
export async function heartbeatChanges(
  store: Store,
  clock: Clock,
  host: string,
  withinMs: number,
): Promise<boolean> {
  const first = await store.heartbeat(host);
  const endMs = clock.monotonicMs() + withinMs;
  while (first !== undefined && clock.monotonicMs() < endMs) {
    await clock.sleep(500);
    if (await store.heartbeat(host) !== first) return true;
  }
  return false;
}
