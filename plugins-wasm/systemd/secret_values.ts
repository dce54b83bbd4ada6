import { Item, plainValue } from "../../plugin-pdk/assemblyscript/mod";
import { commandLine, filePath } from "../_shared/unit_syntax";
import { isShellVariable } from "../_shared/variables";
import { Definition } from "./definition";

/**
 * Returns the lines that load secret values, and that stop the start if they are missing. The comment names the secrets, so
 * that using another secret triggers a restart.
 *
 * systemd loads the file for every command of the unit. The file is therefore optional ("-"): at boot the start script must run
 * to write it, and the stop commands must run without it. A command after the start script checks the result instead.
 *
 * @param beforeStart The directive and prefix for that command.
 */
export function secretValueLines(
  item: Item,
  definition: Definition,
  beforeStart: string,
): string[] {
  const file = definition.secretValuesFile;
  if (file.length == 0) return [];
  const names = definition.secretValues.keys();
  const words: string[] = [];
  const loaded: string[] = [];
  for (let i = 0; i < names.length; i++) {
    words.push(`${names[i]} is "${definition.secretValues.at(names[i]).asText()}"`);
    // The agent refuses to provide a variable with an invalid name.
    if (isShellVariable(names[i]) && !definition.literalValues.includes(names[i])) {
      loaded.push(names[i]);
    }
  }
  const lines = [
    plainValue(`# Secrets: ${words.join(", ")}`),
    `EnvironmentFile=-${filePath(item.id, file)}`,
  ];
  if (loaded.length == 0) return lines;
  return lines.concat([beforeStart + commandLine(["/bin/sh", "-c", checkScript(loaded), file])]);
}

/**
 * Returns a script that fails unless the file in $0 exists and the variables are set. The unit's variables are not trusted, so
 * no other program inherits them. The sleep lets the journal attribute the message to the unit.
 */
function checkScript(names: string[]): string {
  let script = 'test -f "$0"';
  for (let i = 0; i < names.length; i++) script += ` && test "\${${names[i]}+set}"`;
  const message = "Not started: systemd did not load the secret values from %s\\n";
  return `${script} || { printf '${message}' "$0" >&2; /usr/bin/env -i sleep 1; exit 1; }`;
}

/**
 * Wraps a command so that it loads secret values from a file, which keeps the values out of the arguments. If the file
 * is not readable, the command does not run.
 */
export function withSecretValues(file: string, command: string[]): string[] {
  if (file.length == 0) return command;
  return ["sh", "-c", 'set -a && . "$0" && exec "$@"', file].concat(command);
}
