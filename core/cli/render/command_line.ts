import { shellLine } from "../../base/mod.ts";
import type { CliEnvironment } from "../environment.ts";
import type { AgentFlags } from "../client/with_agent.ts";
import { withScope } from "./suggested_commands.ts";

/**
 * Formats a follow-up command for a hint. It keeps `--context` and `--root`, so that a destructive command cannot reach
 * a different agent.
 */
export function commandLine(
  { context, scope }: Pick<CliEnvironment, "context" | "scope">,
  { root }: AgentFlags,
  ...words: readonly string[]
): string {
  const given = shellLine([
    ...(context === undefined ? [] : ["--context", context]),
    ...words,
    ...(root === undefined ? [] : ["--root", root]),
  ]);
  return `khutulun ${withScope({ scope }, given)}`;
}
