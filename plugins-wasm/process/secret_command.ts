/** Inserts secrets into a program's arguments at each start, so that the unit has only their names. */
import { Item } from "../../plugin-pdk/assemblyscript/mod";
import { partsOf, SecretArguments } from "../_shared/secret_arguments";
import { shellWords } from "../_shared/texts";

/**
 * Sends the program's output through `cat`, because the journal stores the writer's arguments with each line (`_CMDLINE`).
 * `cat` ignores the signals for the unit, and exits after the program's last line. It is not a child of the program.
 */
const relayOutput = "relay() { trap '' HUP INT QUIT TERM USR1 USR2; /bin/cat <&0 & }; " +
  "if [ /dev/fd/1 -ef /dev/fd/2 ]; then exec > >(relay) 2>&1; " +
  "else exec 2> >(relay >&2); wait $!; exec > >(relay); fi; wait $!; ";

/** Returns `prefix` followed by `command`. If the command has secrets, a shell reads their files and then executes that list. */
export function withSecretArguments(item: Item, prefix: string[], command: string[]): string[] {
  const secrets = new SecretArguments(item, command);
  if (secrets.names.length == 0) return prefix.concat(command);
  let script = "";
  for (let i = 0; i < secrets.names.length; i++) {
    // The dot preserves a value's final line breaks.
    script += `khutulun_${i}=$(/bin/cat "$1"/${secrets.names[i]} && echo .) || exit; `;
  }
  script += `shift; ${relayOutput}exec "$@"`;
  for (let i = 0; i < command.length; i++) {
    const parts = partsOf(command[i]);
    script += " ";
    for (let n = 0; n < parts.length; n++) {
      if (n % 2 == 1) script += `"\${khutulun_${secrets.names.indexOf(parts[n])}%.}"`;
      else if (parts[n] != "" || parts.length == 1) script += shellWords([parts[n]]);
    }
  }
  // With -p, bash runs no code from the program's variables, such as BASH_ENV.
  return ["/bin/bash", "-pc", script, "bash", secrets.directory].concat(prefix);
}
