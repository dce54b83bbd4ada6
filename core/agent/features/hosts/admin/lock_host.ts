import { fail } from "../../../../base/mod.ts";
import type { HeldLock } from "../../../../ports/mod.ts";
import type { AgentOptions, AgentPorts } from "../../../runtime/context/agent_ports.ts";
import { letOthersPass } from "../../../runtime/context/let_others_pass.ts";

/** One agent per host and state: the lock is in the host's own directory, and the kernel frees it however the agent ends. */
export async function lockHost(
  ports: Pick<AgentPorts, "files" | "locks">,
  options: Pick<AgentOptions, "own" | "mode" | "hostName">,
): Promise<HeldLock> {
  await ports.files.makeDirectory(options.own, { parents: true, mode: 0o700 });
  // The files of workloads are below; what others must not read is in directories that they cannot pass.
  if (options.mode === "system") await letOthersPass(ports.files, options.own);
  const path = `${options.own}/agent.lock`;
  const lock = await ports.locks.tryLock(path);
  if (lock !== undefined) return lock;
  fail("AGENT_ALREADY_RUNNING", {
    what: `Cannot start an agent on host "${options.hostName}"`,
    why: `Another agent runs for this host: it holds "${path}"`,
    fix: "Use that one, or stop it first",
  });
}
