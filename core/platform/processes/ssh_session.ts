import { readProcessStat } from "./_proc.ts";

/** The SSH session from which this process was started. */
export interface SshSession {
  /** The local address that the SSH client connected to. */
  readonly address: string;
  /**
   * Registers a callback for the end of the session, and returns a function that unregisters it. Under nohup(1), the
   * callback never runs.
   */
  onEnd(callback: () => void): () => void;
}

const pollIntervalMs = 1_000;
/** A bound on the walk up the process tree, far above any real depth. */
const ancestorsMax = 64;

/**
 * Returns the current SSH session, even if `sudo` has removed `SSH_CONNECTION` from the environment.
 *
 * Without a terminal, a process gets no SIGHUP when its session ends. The only sign is that the process or one of its
 * ancestors is reparented, so the ancestors are polled.
 */
export function sshSession(): SshSession | undefined {
  const above = ancestors();
  const [, , address] = (Deno.env.get("SSH_CONNECTION") ??
    above.map(connectionOf).find((each) => each !== undefined) ?? "").split(" ");
  if (!address) return undefined;
  const isNohup = Deno.build.os !== "linux" || isHangupIgnored(); // check this early: Deno handles SIGHUP itself once any signal listener exists
  return {
    address,
    onEnd(callback) {
      if (isNohup) return () => {};
      const known = above.join();
      const timer = setInterval(() => {
        if (ancestors().join() === known) return;
        clearInterval(timer);
        callback();
      }, pollIntervalMs);
      return () => clearInterval(timer);
    },
  };
}

/** Whether SIGHUP is ignored, as under nohup(1). SIGHUP is the lowest bit of `SigIgn` (proc_pid_status(5)). */
function isHangupIgnored(): boolean {
  const [, digits] = /^SigIgn:\s*(\w+)$/m.exec(Deno.readTextFileSync("/proc/self/status")) ?? [];
  return (parseInt(digits.slice(-1), 16) & 1) === 1;
}

/** Returns the pids of this process's ancestors, starting with the parent. */
function ancestors(): number[] {
  const found: number[] = [];
  let pid = Deno.ppid;
  while (pid > 1 && found.length < ancestorsMax) {
    found.push(pid);
    pid = readProcessStat(pid)?.parent ?? 0;
  }
  return found;
}

/**
 * Reads `SSH_CONNECTION` of another process. Only root can read other users' environments, which covers the `sudo`
 * case.
 */
function connectionOf(pid: number): string | undefined {
  try {
    const variables = Deno.readTextFileSync(`/proc/${pid}/environ`).split("\0");
    return variables.find((each) => each.startsWith("SSH_CONNECTION="))?.split("=")[1];
  } catch {
    return undefined;
  }
}
