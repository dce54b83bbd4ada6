import type { Application, RouteMap } from "@stricli/core";
import { type CliContext, command, group } from "../parser/command.ts";
import type { Shell } from "./scripts.ts";

type NoFlags = Record<never, never>;

const scriptOf = (shell: Shell) =>
  command<NoFlags, []>({
    brief: `Print the completion script for ${shell}`,
    load: async () => (await import("./completion.ts")).printScript(shell),
    parameters: {},
  });

/** Declares `khutulun completion`. The parser is passed in, because the parser itself contains these commands. */
export function completionRoutes(buildParser: () => Application<CliContext>): RouteMap<CliContext> {
  return group({
    brief: "Print shell scripts that complete commands, options and names",
    hidden: { words: true },
    routes: {
      bash: scriptOf("bash"),
      zsh: scriptOf("zsh"),
      fish: scriptOf("fish"),
      words: command<NoFlags, string[]>({
        brief: "Print proposals for the last word, for completion scripts",
        usage: ["-- WORD..."],
        load: async () => (await import("./completion.ts")).printCompletions(buildParser()),
        parameters: {
          positional: {
            kind: "array",
            parameter: { parse: String, placeholder: "WORD", brief: "The line as typed so far" },
          },
        },
      }),
    },
  });
}
