import { assert, fail } from "../../base/mod.ts";
import type {
  AttachCommand,
  AttachedProcess,
  Clock,
  Command,
  CommandResult,
  DetachedCommand,
  Processes,
  ProcessIdentity,
} from "../../ports/mod.ts";
import { commandEnvironment } from "./_environment.ts";
import { findCommand } from "./_find_command.ts";
import {
  bootId,
  descendantsOf,
  isAlive,
  livingProcesses,
  type ProcessStat,
  readProcessStat,
  startedWith,
} from "./_proc.ts";
import { attachProcess } from "./_attach_process.ts";
import { proxyVariables } from "./_proxy_variables.ts";
import { runCommand } from "./_run_command.ts";
import { bootVariable, processVariable, spawnDetached } from "./_spawn_detached.ts";

/** If a process survives SIGKILL for this long, it is considered stuck in the kernel. */
const killTimeoutMs = 5_000;

/** Implements the `Processes` port with Deno and `/proc`. */
export class SystemProcesses implements Processes {
  readonly #clock: Clock;
  readonly #environment: Readonly<Record<string, string>>;
  readonly #onEnd = new Set<(recordPath: string) => void>();

  /** `environment` is added for the agent's own commands, such as `systemctl --user`, but not for workloads. */
  constructor(clock: Clock, environment: Readonly<Record<string, string>> = {}) {
    this.#clock = clock;
    this.#environment = environment;
  }

  run(command: Command, signal?: AbortSignal): Promise<CommandResult> {
    const env = {
      ...(command.usesProxy && proxyVariables()),
      ...this.#environment,
      ...command.env,
    };
    return runCommand({ ...command, env }, signal);
  }

  spawnDetached(command: DetachedCommand): Promise<ProcessIdentity> {
    return spawnDetached(command, (path) => {
      for (const callback of [...this.#onEnd]) callback(path);
    });
  }

  /**
   * Registers a callback for exits of processes that this instance started with `spawnDetached()` and a pid file. The
   * callback runs after the exit status is recorded. Returns a function that unregisters it.
   */
  onEnd(callback: (recordPath: string) => void): () => void {
    this.#onEnd.add(callback);
    return () => this.#onEnd.delete(callback);
  }

  attach(command: AttachCommand): AttachedProcess {
    return attachProcess({ ...command, env: { ...this.#environment, ...command.env } });
  }

  // deno-lint-ignore require-await -- the interface requires a promise
  async isRunning(identity: ProcessIdentity): Promise<boolean> {
    return isSameLiveProcess(identity, readProcessStat(identity.pid));
  }

  async end(identity: ProcessIdentity, graceMs: number): Promise<void> {
    assert(identity.pid > 1, "the pid of a process to end is greater than 1");
    const left = await this.#signalUntilGone(identity, "SIGTERM", graceMs);
    if (left.length === 0) return;
    if ((await this.#signalUntilGone(identity, "SIGKILL", killTimeoutMs, left)).length === 0) {
      return;
    }
    fail("PLATFORM_PROCESS_STAYS", {
      what: `Cannot end process ${identity.pid}: it still runs after SIGKILL`,
      why: "The process is stuck in the kernel, probably on an unresponsive mount or disk",
      fix: "Fix the mount or the disk; the process then ends automatically",
    });
  }

  // deno-lint-ignore require-await -- the interface requires a promise
  async which(name: string): Promise<string | undefined> {
    const found = findCommand(name, commandEnvironment(undefined).PATH);
    return "path" in found ? found.path : undefined;
  }

  /**
   * Signals the `known` processes and every related process of `identity` once, including processes that appear later.
   * Returns the processes that have not exited in time. Polls the signalled pids individually, because scanning `/proc`
   * takes milliseconds on a busy host.
   */
  async #signalUntilGone(
    identity: ProcessIdentity,
    signal: "SIGTERM" | "SIGKILL",
    durationMs: number,
    known: readonly ProcessIdentity[] = [],
  ): Promise<readonly ProcessIdentity[]> {
    const deadlineMs = this.#clock.monotonicMs() + durationMs;
    for (const { pid } of known) send(pid, signal);
    let signalled = [...known];
    for (;;) {
      const fresh = relatedProcesses(identity).filter((each) =>
        !signalled.some((one) => isSame(one, each))
      );
      if (fresh.length === 0 && signalled.length === 0) return [];
      for (const { pid } of fresh) send(pid, signal);
      signalled.push(...fresh);
      for (let pauseMs = 2; signalled.length > 0; pauseMs = Math.min(pauseMs * 2, 100)) {
        const leftMs = deadlineMs - this.#clock.monotonicMs();
        if (leftMs <= 0) return signalled;
        await this.#clock.sleep(Math.min(pauseMs, leftMs));
        signalled = signalled.filter((each) => isSameLiveProcess(each, readProcessStat(each.pid)));
      }
    }
  }
}

function isSame(a: ProcessIdentity, b: ProcessIdentity): boolean {
  return a.pid === b.pid && a.startTicks === b.startTicks;
}

/**
 * Returns the running processes that belong to a detached process: the process itself, the members of its session, and
 * all their descendants, even in other sessions.
 *
 * While the session leader exists, its start time identifies the session. After it has exited, the kernel does not
 * reuse its pid as long as the session has members, but a pid from an earlier boot can belong to any process. So a
 * process then counts only if Khutulun started it in this boot, and not before the leader.
 */
function relatedProcesses(identity: ProcessIdentity): ProcessStat[] {
  const leader = readProcessStat(identity.pid);
  if (leader && leader.startTicks !== identity.startTicks) return [];
  // An older process cannot be a descendant, and reading its environment is slow.
  const all = livingProcesses().filter(({ startTicks }) => startTicks >= identity.startTicks);
  const mark = `${processVariable}=${identity.pid}-${identity.startTicks}`;
  if (leader) {
    const started = new Set(descendantsOf(leader.pid, all));
    return all.filter((each) =>
      each.pid === leader.pid || each.session === leader.pid || started.has(each) ||
      startedWith(each.pid, mark)
    );
  }
  const boot = `${bootVariable}=${bootId()}`;
  return all.filter((each) =>
    (startedWith(each.pid, mark) || each.session === identity.pid) && startedWith(each.pid, boot)
  );
}

function isSameLiveProcess(identity: ProcessIdentity, stat: ProcessStat | undefined): boolean {
  return isAlive(stat) && stat.startTicks === identity.startTicks;
}

function send(pid: number, signal: "SIGTERM" | "SIGKILL"): void {
  try {
    Deno.kill(pid, signal);
  } catch { /* the process has already exited */ }
}
