import { shellQuote } from "../../../base/mod.ts";
import type { AgentOptions } from "./agent_ports.ts";

/** Returns the shell command that makes a host forget a cluster whose other hosts are all unreachable. */
export function forgetClusterCommand(
  { own, config }: Pick<AgentOptions, "own" | "config">,
): string {
  return `rm -rf ${shellQuote(config)}/agent.yaml ${shellQuote(own)}/trust`;
}
