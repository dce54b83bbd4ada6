import { type Problem, problem } from "../../../base/mod.ts";
import type { CommandResult } from "../../../ports/mod.ts";

/** What commands say that may not read what they are to show; journalctl does so with `--quiet` too. */
const refusals = /permission|not permitted|access denied/i;

/**
 * Returns the problem where a command may not read the log that it is to show; nothing where it may, though there is nothing.
 *
 * A journal that is not kept on disk belongs to root and the group `systemd-journal`, as all that system users write does: a user
 * sees nothing of the own units there.
 */
export function refusedLog(
  argv: readonly string[],
  { exit, stdout, stderr }: CommandResult,
  host: string,
): Problem | undefined {
  if (exit === 0 || stdout !== "" || !refusals.test(stderr)) return undefined;
  return problem("AGENT_LOG_REFUSED", {
    what: "The agent may not read the logs of its services",
    where: { host },
    why: stderr.trim().split("\n").at(-1)!,
    fix: argv[0] === "journalctl"
      ? "Run, as root: usermod --append --groups systemd-journal USER, with the agent's user; then reboot the host"
      : `Let the agent's user run: ${argv.join(" ")}`,
  });
}
