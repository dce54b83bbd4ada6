import { command } from "../../parser/command.ts";
import { composeProjectFlags } from "../../parser/compose_flags.ts";
import type { ImportFlags } from "./import.ts";
import { switchFlag, textFlag } from "../../parser/flags.ts";

/** `khutulun import`, which works without an agent. */
export const importCommand = command<ImportFlags, string[]>({
  brief: "Turn compose files, a Procfile, quadlets or units into a template",
  details:
    "A folder stands for its compose project, or else for its Procfile, whose build command is proposed from the lock files. " +
    "Several compose files are merged in order. Nothing is deployed, and no file is overwritten without --replace. Settings that need your decision, " +
    "behave differently or cannot be converted are listed with their source lines, and added to the template as comments. " +
    "To keep editing a compose file instead, deploy it directly: khutulun service deploy NAME compose.yaml",
  load: async () => (await import("./import.ts")).importTemplate,
  parameters: {
    flags: {
      to: textFlag(
        "FILE",
        "Write the template to this file, or to standard output with - (default: PROJECT.yaml)",
      ),
      env: textFlag(
        "FILE",
        "Read values of variables from this file (default: .env beside the compose file or Procfile)",
      ),
      envFile: {
        ...composeProjectFlags.envFile,
        brief: "Read variables from this file instead of .env (repeatable)",
      },
      profile: composeProjectFlags.profile,
      project: textFlag("NAME", "Name the service (default: the name in the file, or its folder)"),
      secret: {
        ...composeProjectFlags.secret,
        brief:
          "Take the value of a variable from a secret; VARIABLE_FILE gets the path of a file with the value",
      },
      inPlace: switchFlag(
        "Keep data directories at their current paths instead of moving them to /srv",
      ),
      replace: switchFlag("Replace the template if it exists; your changes to it are lost"),
      strict: switchFlag("Write nothing and exit with 3 if a setting cannot be converted"),
      output: {
        kind: "enum",
        values: ["text", "json", "yaml"],
        default: "text",
        brief: "Output format",
      },
    },
    aliases: { o: "output" },
    positional: {
      kind: "array",
      minimum: 1,
      parameter: {
        parse: String,
        placeholder: "FILE",
        brief: "Compose file, Procfile, their folder, quadlet or unit",
      },
    },
  },
});
