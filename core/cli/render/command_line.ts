import { shellLine } from "../../base/mod.ts";
import type { CliEnvironment } from "../environment.ts";
import type { AgentFlags } from "../client/with_agent.ts";

/**
 * Formats a follow-up command for a hint. It keeps `--context` and `--root`, so that a destructive command cannot reach
 * a different agent.
 */
export function commandLine(
  { context }: Pick<CliEnvironment, "context">,
  { root }: AgentFlags,
  ...words: readonly string[]
): string {
  return shellLine([
    "khutulun",
    ...(context === undefined ? [] : ["--context", context]),
    ...words,
    ...(root === undefined ? [] : ["--root", root]),
  ]);
}
