import { fail } from "../../../base/mod.ts";
import type { Command, CommandResult, Processes } from "../../../ports/mod.ts";

const exitKilled = 128 + 9;

/** Runs a command whose failure means "no". Throws after a timeout, a kill or on a full disk, because the answer is then unknown. */
export async function runProbe(
  processes: Pick<Processes, "run">,
  command: Command,
): Promise<CommandResult> {
  const result = await processes.run(command);
  const cause = result.failure === "timeout"
    ? "timed out"
    : result.exit === exitKilled
    ? "was killed"
    : result.exit !== 0 && result.stderr.includes("No space left on device") && "found a full disk";
  if (!cause) return result;
  fail("PLUGIN_CANNOT_CHECK", {
    what: "Cannot check the state of the host",
    why: `The command "${command.argv[0]}" ${cause}`,
    fix: "Check the host's load and disks. The agent repeats its own checks automatically",
  });
}
