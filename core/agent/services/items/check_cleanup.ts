/**
 * Stops the processes of a health check that has timed out in a container. They are no children of the agent's command, so
 * they are found by a variable that they inherit.
 */
import { waitAtMost } from "../../../base/mod.ts";
import { removalWrappers } from "../../../plugin/mod.ts";
import type { Clock, Command, CommandResult, Processes } from "../../../ports/mod.ts";
import { sha256 } from "../../../store/mod.ts";

/** How long the command may still run after its timeout, while its processes are being killed. */
const graceMs = 2_000;
const killTimeoutMs = 10_000;

/**
 * Kills the processes that have the variable `$0`. Children go first, so that their parents reap them: a container's main
 * process often reaps no orphans, which would then remain as zombies.
 */
export const killScript =
  'left() { grep -lszxF "$0" /proc/[0-9]*/environ | cut -d / -f 3 | sort -rn; }; ' +
  "for pid in $(left | head -n 16); do kill -s KILL $pid; sleep 0.05; done; " +
  'while pids=$(left); [ "$pids" ]; do kill -s KILL $pids; sleep 0.05; done';

export class CheckCleanup {
  constructor(
    private readonly clock: Pick<Clock, "sleep">,
    private readonly processes: Pick<Processes, "run">,
    private readonly mode: "system" | "user",
  ) {}

  /**
   * Runs the command that `withVariable` returns, which must set the given `NAME=VALUE` in the container.
   *
   * @param instance Identifies the instance and its current run.
   */
  async run(
    instance: string,
    withVariable: (variable: string) => Command,
    signal?: AbortSignal,
  ): Promise<CommandResult> {
    const variable = `KHUTULUN_CHECK=${sha256(instance).slice(-32)}`;
    const { timeoutMs, ...command } = withVariable(variable);
    // The command's own timeout would end the parent before its children.
    const running = this.processes.run({ ...command, timeoutMs: timeoutMs + graceMs }, signal);
    const isInTime = await waitAtMost(this.clock, timeoutMs, running);
    if (!isInTime) await this.#kill(variable);
    const result = await running;
    // On a busy host, the check may have started after the first attempt.
    if (result.failure === "timeout") await this.#kill(variable);
    if (isInTime) return result;
    const { exit: _, ...output } = result;
    return { ...output, failure: "timeout" };
  }

  async #kill(variable: string): Promise<void> {
    // The users of a rootless container are accessible only in podman's user namespace.
    const prefix = this.mode === "user" ? removalWrappers[0] : [];
    const argv = [...prefix, "sh", "-c", killScript, variable];
    // After a failure, the next timeout finds the same processes.
    await this.processes.run({ argv, timeoutMs: killTimeoutMs });
  }
}
