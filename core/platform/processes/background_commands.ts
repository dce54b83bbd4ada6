import * as fs from "node:fs";
import { transientServiceCommand, visibleLine } from "../../base/mod.ts";
import type {
  BackgroundCommand,
  BackgroundCommands,
  BackgroundCommandSpec,
  BackgroundWaitOptions,
  Clock,
  CommandResult,
  Processes,
  ProcessIdentity,
} from "../../ports/mod.ts";
import { commandEnvironment } from "./_environment.ts";
import { toFileError } from "../files/file_errors.ts";
import { findCommand } from "./_find_command.ts";
import { bootId } from "./_proc.ts";
import { proxyVariables } from "./_proxy_variables.ts";
import { CommandDirectory } from "./_command_directory.ts";
import { commandScript, supervisorScript } from "./_supervisor_scripts.ts";

/** The name prefix of units and directories. It differs from the prefix of workloads, `khutulun.`. */
const prefix = "khutulun-step-";

const startMsMax = 30_000;
const buildMemoryBytesMin = 512 * 1024 * 1024;
const pollMsMax = 100;

/** The exit code after SIGKILL, which also kills the supervisor before it can record anything. */
const killedExit = 137;

export interface BackgroundOptions {
  /** The agent's runtime directory. Each command has a directory in it until its result is collected. */
  readonly runtime: string;
  readonly systemd: "system" | "user" | "none";
  /** Variables that every command gets. */
  readonly environment: Readonly<Record<string, string>>;
}

/** The content of the file `record`. Other versions of the agent read it after an upgrade. */
interface CommandRecord {
  readonly note: string;
  readonly boot: string;
  readonly startUptimeMs: number;
  readonly timeoutMs: number;
  readonly isBuild?: boolean;
}

/**
 * Runs each command under a shell supervisor (`_supervisor_scripts.ts`), and monitors the command through the
 * supervisor's files.
 */
export class SystemBackgroundCommands implements BackgroundCommands {
  readonly #clock: Clock;
  readonly #processes: Processes;
  readonly #options: BackgroundOptions;

  constructor(clock: Clock, processes: Processes, options: BackgroundOptions) {
    this.#clock = clock;
    this.#processes = processes;
    this.#options = options;
  }

  async start(spec: BackgroundCommandSpec): Promise<BackgroundCommand> {
    const { isBuild, note, timeoutMs } = spec;
    const environment = commandEnvironment({
      ...proxyVariables(),
      ...this.#options.environment,
      ...spec.env,
    });
    const found = findCommand(spec.argv[0] ?? "", environment.PATH, spec.cwd);
    if ("failure" in found) return notStarted(note, { failure: found.failure, stderr: "" });
    const name = prefix + crypto.randomUUID().slice(0, 13);
    const directory = new CommandDirectory(`${this.#options.runtime}/${name}`);
    const record: CommandRecord = {
      note,
      boot: bootId(),
      startUptimeMs: uptimeMs(),
      timeoutMs,
      isBuild,
    };
    let stderr: string;
    try {
      directory.create({
        supervisor: supervisorScript(commandEnvironment(undefined).PATH, spec.graceMs),
        command: commandScript(found.path, spec, environment),
        stdin: spec.stdin ?? "",
        record: JSON.stringify(record),
      });
    } catch (error) {
      directory.remove();
      throw toFileError(error, "writeNew", directory.path);
    }
    try {
      await this.#launch(name, directory, spec);
      stderr = `The supervisor of the command did not start. ${directory.read("stderr")}`;
    } catch (error) {
      stderr = error instanceof Error ? error.message : String(error);
    }
    const supervisor = directory.settleStart();
    if (supervisor !== undefined) return this.#attach(directory, supervisor, record, 0);
    directory.remove();
    return notStarted(note, { exit: 1, stderr });
  }

  // deno-lint-ignore require-await -- the interface requires a promise
  async list(): Promise<BackgroundCommand[]> {
    const { runtime } = this.#options;
    const names = fs.existsSync(runtime) ? fs.readdirSync(runtime) : [];
    return names.filter((name) => name.startsWith(prefix)).flatMap((name) => {
      const directory = new CommandDirectory(`${runtime}/${name}`);
      // The record is complete before a supervisor is launched, unless a power loss has damaged it.
      const record = parseRecord(directory.read("record"));
      const supervisor = directory.settleStart();
      if (supervisor !== undefined && record?.boot === bootId()) {
        return [this.#attach(directory, supervisor, record, uptimeMs() - record.startUptimeMs)];
      }
      directory.remove();
      return [];
    });
  }

  /** Starts the supervisor, and waits until it has written its pid file. */
  async #launch(
    name: string,
    directory: CommandDirectory,
    { description, graceMs, isBuild, slice }: BackgroundCommandSpec,
  ): Promise<void> {
    const { systemd } = this.#options;
    const script = `${directory.path}/supervisor`;
    if (systemd === "none") {
      const logPath = `${directory.path}/stderr`;
      await this.#processes.spawnDetached({ argv: ["/bin/sh", script], env: {}, logPath });
    } else {
      const properties = [
        // At a shutdown only the supervisor gets the signal. Daemons that a script has started outlive the unit.
        ...isBuild ? buildProperties() : ["KillMode=process"],
        `TimeoutStopSec=${Math.ceil(graceMs / 1_000) + 10}`,
        "IgnoreSIGPIPE=no",
        ...slice ? [`Slice=${slice}`] : [],
        // A command that is stopped at a shutdown may have to save its state on shared storage.
        ...systemd === "system" ? ["After=network-online.target remote-fs.target"] : [],
      ];
      const argv = [
        ...["systemd-run", `--${systemd}`, "--quiet", "--collect", `--unit=${name}`],
        // systemd writes the description to the unit's file unescaped, so a line break would start another directive.
        `--description=Khutulun: ${visibleLine(description)}`,
        ...properties.map((each) => `--property=${each}`),
        ...transientServiceCommand(["/bin/sh", script]),
      ];
      const { exit, failure, stderr } = await this.#processes.run({ argv, timeoutMs: startMsMax });
      if (exit !== 0) throw new Error(`systemd-run failed: ${stderr.trim() || failure}`);
    }
    const deadlineMs = this.#clock.monotonicMs() + startMsMax;
    while (directory.supervisor() === undefined && this.#clock.monotonicMs() < deadlineMs) {
      await this.#clock.sleep(5);
    }
  }

  #attach(
    directory: CommandDirectory,
    supervisor: ProcessIdentity,
    { isBuild, note, timeoutMs }: CommandRecord,
    ageMs: number,
  ): BackgroundCommand {
    if (isBuild) directory.keepWholeOutput();
    const deadlineMs = this.#clock.monotonicMs() + timeoutMs - ageMs;
    return {
      note,
      ageMs,
      wait: (options) => this.#wait(directory, supervisor, deadlineMs, options),
    };
  }

  async #wait(
    directory: CommandDirectory,
    supervisor: ProcessIdentity,
    deadlineMs: number,
    { onLine, stop, detach }: BackgroundWaitOptions,
  ): Promise<CommandResult | undefined> {
    let failure: "timeout" | "aborted" | undefined;
    for (let pauseMs = 5; await this.#processes.isRunning(supervisor);) {
      if (failure === undefined) {
        if (stop.aborted) failure = "aborted";
        else if (this.#clock.monotonicMs() >= deadlineMs) failure = "timeout";
        if (failure !== undefined) terminate(supervisor);
      }
      if (detach.aborted) return undefined;
      const line = directory.newLine();
      if (line !== undefined) onLine(line);
      directory.limitOutput();
      await this.#clock.sleep(pauseMs, detach).catch(() => {});
      pauseMs = Math.min(Math.ceil(pauseMs * 1.5), pollMsMax);
    }
    const exit = Number(directory.read("exit") || killedExit);
    const result = { ...(failure ? { failure } : { exit }), ...directory.output() };
    directory.remove();
    return result;
  }
}

/** A build may use only the memory that is free at its start, and is the kernel's first choice if memory runs out. */
function buildProperties(): string[] {
  const memoryBytes = Math.max(Deno.systemMemoryInfo().available, buildMemoryBytesMin);
  return [
    "Delegate=yes",
    "KillMode=mixed",
    "CPUWeight=20",
    "IOWeight=20",
    `MemoryMax=${memoryBytes}`,
    "OOMScoreAdjust=900",
    "OOMPolicy=continue",
  ];
}

function notStarted(
  note: string,
  result: Pick<CommandResult, "exit" | "failure" | "stderr">,
): BackgroundCommand {
  return {
    note,
    ageMs: 0,
    wait: () => Promise.resolve({ ...result, stdout: "", truncated: false }),
  };
}

function parseRecord(text: string): CommandRecord | undefined {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function terminate({ pid }: ProcessIdentity): void {
  try {
    Deno.kill(pid, "SIGTERM");
  } catch { /* the supervisor has exited */ }
}

function uptimeMs(): number {
  return Deno.osUptime() * 1_000;
}
