import type { AgentFlags, NamespaceFlags } from "./flags.ts";
import type { Surroundings } from "./surroundings.ts";
import { withAgent } from "./with_agent.ts";

/**
 * Detects `-n 5` meant as a line count, as in `journalctl` or `tail`. Here `-n` means `--namespace`, so this is true if
 * the value is a number and no such namespace exists.
 */
export async function isCountAsNamespace(
  env: Surroundings,
  flags: AgentFlags & NamespaceFlags,
): Promise<boolean> {
  if (!/^\d+$/.test(flags.namespace ?? "")) return false;
  const all = await withAgent(env, flags, (client) => client.call("namespaces", {}));
  return !all.some(({ name }) => name === flags.namespace);
}
