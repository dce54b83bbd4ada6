import { fail, ProblemError } from "../../../../base/mod.ts";
import { FileError, type HeldLock } from "../../../../ports/mod.ts";
import { fileProblem } from "../../../../store/mod.ts";
import type { AgentOptions, AgentPorts } from "../../../runtime/context/agent_ports.ts";
import { allowTraversal } from "../../../runtime/context/allow_traversal.ts";

/** Ensures one agent per host with a file lock, which the kernel releases even if the agent crashes. */
export async function lockHost(
  ports: Pick<AgentPorts, "files" | "locks">,
  options: Pick<AgentOptions, "own" | "mode" | "hostName">,
): Promise<HeldLock> {
  const path = `${options.own}/agent.lock`;
  try {
    await ports.files.makeDirectory(options.own, { parents: true, mode: 0o700 });
    // Workloads must reach their files below this directory. Private files are in subdirectories with stricter modes.
    if (options.mode === "system") await allowTraversal(ports.files, options.own);
    const lock = await ports.locks.tryLock(path);
    if (lock !== undefined) return lock;
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    throw new ProblemError(fileProblem(error, `write to "${options.own}"`, options.hostName));
  }
  fail("AGENT_ALREADY_RUNNING", {
    what: `Cannot start an agent on host "${options.hostName}"`,
    why: `Another agent runs for this host: it holds "${path}"`,
    fix: "Use the running agent, or stop it first",
  });
}
