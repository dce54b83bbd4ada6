import { command } from "../../parser/command.ts";
import type { ApplyFlags } from "./apply.ts";
import { outputFlag, parseTimeout, rootFlag, switchFlag, timeoutFlag } from "../../parser/flags.ts";
import { dryRunFlag } from "../../parser/service_flags.ts";

export const applyCommand = command<ApplyFlags, [string]>({
  brief: "Make services as the files services.yaml in a folder describe them",
  details: [
    "Shows one plan for all services, and asks. Changes that were made by other commands since the last",
    "apply are named, and undone. A service that has left the folder is named, and deleted only with",
    "--prune; its data is set aside. Deleting all services of a file, or most of the folder, also needs",
    "--confirm.",
  ].join(" "),
  load: async () => (await import("./apply.ts")).apply,
  parameters: {
    flags: {
      root: rootFlag,
      output: outputFlag,
      dryRun: dryRunFlag,
      check: switchFlag("Like --dry-run, but end with exit code 1 if anything differs"),
      yes: switchFlag("Do not ask"),
      prune: switchFlag("Delete services that have left the folder"),
      confirm: switchFlag(
        "Confirm deleting many services, or leaving an instance without its data",
      ),
      release: switchFlag("Keep services that have left the folder, and stop naming them"),
      watch: switchFlag("Keep applying the folder until Ctrl-C; needs --yes"),
      every: {
        kind: "parsed",
        parse: parseTimeout,
        default: "30s",
        placeholder: "DURATION",
        brief: "With --watch: pause this long between two looks",
      },
      timeout: timeoutFlag,
    },
    aliases: { o: "output", y: "yes", w: "watch" },
    positional: {
      kind: "tuple",
      parameters: [{ parse: String, placeholder: "DIR", brief: "Folder with a services.yaml" }],
    },
  },
});
