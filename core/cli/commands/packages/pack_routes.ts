import { command } from "../../parser/command.ts";
import { composeFlags } from "../../parser/compose_flags.ts";
import { inputFlag, inputsFlag, platformFlag, switchFlag, textFlag } from "../../parser/flags.ts";
import type { PackFlags } from "./pack.ts";

export const pack = command<PackFlags, [string]>({
  brief: "Write a template with its files and images into a folder, to deploy it without a network",
  usage: ["TEMPLATE --to FOLDER"],
  details: [
    "The command needs no agent. It downloads remote imports and artifacts, and takes each container's image",
    "from the local podman or Docker. Inputs only select the images, and are not written. The variables of a",
    "compose file are written, except for its passwords. An earlier pack in FOLDER is replaced.",
  ].join(" "),
  load: async () => (await import("./pack.ts")).packTemplate,
  parameters: {
    flags: {
      to: { kind: "parsed", parse: String, placeholder: "FOLDER", brief: "Folder to write" },
      name: textFlag("NAME", "Name of the service (default: that of the compose project)"),
      input: inputFlag,
      inputs: inputsFlag,
      platform: platformFlag,
      withSecrets: switchFlag("Write passwords and private files too, in clear text"),
      ...composeFlags,
    },
    aliases: { i: "input" },
    positional: {
      kind: "tuple",
      parameters: [{
        parse: String,
        placeholder: "TEMPLATE",
        brief: "Template file, compose file, folder, URL or library/NAME",
      }],
    },
  },
});
