import { command } from "../../parser/command.ts";
import type { ApplyFlags } from "./apply.ts";
import {
  outputFlag,
  parseTimeout,
  rootFlag,
  switchFlag,
  timeoutFlag,
  verboseFlag,
} from "../../parser/flags.ts";
import { dryRunFlag } from "../../parser/service_flags.ts";

export const applyCommand = command<ApplyFlags, [string]>({
  brief: "Make the cluster match the services.yaml files in a folder",
  details: [
    "Use this command if a folder, such as a Git repository, lists your services with their " +
    "templates, inputs and instance counts. For one service without a services.yaml, use service deploy.",
    "Shows one plan for all services and asks for confirmation. Changes made by other commands since " +
    "the last apply are reported and reverted. A service that was removed from the folder is " +
    "reported, but deleted only with --prune; its data is set aside. Deleting all services of a " +
    "file, or most of the folder, also needs --confirm. Services that the folder never listed stay " +
    "unchanged. The template of a service may be a compose file, or a folder with one.",
  ].join("\n\n"),
  load: async () => (await import("./apply.ts")).apply,
  parameters: {
    flags: {
      root: rootFlag,
      output: outputFlag,
      dryRun: dryRunFlag,
      check: switchFlag("Like --dry-run, but exit with 1 if any service would change"),
      yes: switchFlag("Do not ask for confirmation"),
      prune: switchFlag("Delete services that were removed from the folder"),
      confirm: switchFlag(
        "Confirm deleting many services, and the harms in the plan's impact",
      ),
      release: switchFlag(
        "Keep services that were removed from the folder, and stop tracking them",
      ),
      watch: switchFlag("Keep applying the folder until Ctrl-C; needs --yes"),
      every: {
        kind: "parsed",
        parse: parseTimeout,
        default: "30s",
        placeholder: "DURATION",
        brief: "With --watch: check the folder at this interval",
      },
      timeout: timeoutFlag,
      verbose: verboseFlag,
    },
    aliases: { o: "output", y: "yes", w: "watch" },
    positional: {
      kind: "tuple",
      parameters: [{ parse: String, placeholder: "DIR", brief: "Folder with a services.yaml" }],
    },
  },
});
