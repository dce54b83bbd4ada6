import { shellLine } from "./shell_quote.ts";

/**
 * Returns the last arguments of `systemd-run` for a service that runs `argv` unchanged, as its main process and with empty input.
 *
 * A shell reads the command from its input, because `ExecStart=` is not safe for it: systemd expands `$NAME` there, and if it reloads
 * before a transient service starts, version 257 doubles "$", and 252 escapes "$" and ";".
 */
export function transientServiceCommand(argv: readonly string[]): string[] {
  const script = new TextEncoder().encode(`exec ${shellLine(argv)} < /dev/null\n`);
  return [
    "--property=StandardInput=data",
    `--property=StandardInputData=${script.toBase64()}`,
    ...["--", "/bin/sh"],
  ];
}
