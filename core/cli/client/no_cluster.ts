import { agentPaths, toProblems } from "../../api/mod.ts";
import type { CliEnvironment } from "../environment.ts";
import type { AgentFlags } from "./with_agent.ts";

/**
 * Whether a request failed only because this machine belongs to no cluster. Returns false for a host whose agent is
 * down, and for an unreachable remote cluster.
 */
export async function isWithoutCluster(
  error: unknown,
  env: CliEnvironment,
  flags: AgentFlags,
): Promise<boolean> {
  if (toProblems(error, "reach the agent")[0].code !== "API_AGENT_NOT_RUNNING") return false;
  const root = flags.root ?? (env.variable("KHUTULUN_ROOT") || undefined);
  const user = { uid: 0, home: env.variable("HOME") ?? "", env: env.variable };
  for (const mode of ["system", "user"] as const) {
    // `seed` and `join` write this file. Its path does not depend on the uid.
    const file = `${agentPaths({ root, mode, ...user }).config}/agent.yaml`;
    // A folder that only root can enter belongs to an agent.
    if (await env.files.stat(file).catch(() => true)) return false;
  }
  return true;
}
