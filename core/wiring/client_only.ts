/** On a system other than Linux, the program is only a client of remote clusters. */
import { fail } from "../base/mod.ts";
import type { CliEnvironment } from "../cli/mod.ts";

function refuse(): never {
  fail("CLI_USAGE", {
    what: `Cannot use a local agent on this system (${Deno.build.os})`,
    why: "The agent runs only on Linux",
    fix:
      "Run the command on a Linux host, or work with a remote cluster: khutulun context add FILE, then khutulun context use NAME",
  });
}

/** Returns the replacements for the functions that need a local agent. */
export function clientOnly({ connect, selectedContext }: CliEnvironment): Partial<CliEnvironment> {
  return {
    connect: (root) => selectedContext(root) === undefined ? refuse() : connect(root),
    isAgentStarting: () => Promise.resolve(false),
    ...{ seed: refuse, join: refuse, demo: refuse, restoreState: refuse, whileUpgrading: refuse },
    ...{ install: refuse, installNames: refuse, installedAgent: refuse, whyNotInstalled: refuse },
  };
}
