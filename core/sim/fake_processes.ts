import {
  type AttachedProcess,
  type Command,
  type CommandResult,
  type DetachedCommand,
  FileError,
  type Processes,
  type ProcessIdentity,
  type UnitWatch,
} from "../ports/mod.ts";
import { guardName, simulateWatchdog } from "./fake_fence.ts";
import type { FakeMachine } from "./fake_machine.ts";
import { writeStamp } from "./fake_timers.ts";
import { Faults } from "./faults.ts";

/** Simulates one command: applies its effects to the machine and returns its output. */
export type FakeCommand = (
  argv: readonly string[],
  machine: FakeMachine,
  command: Command,
) => FakeResult;

/** The result of a simulated command. The command finishes immediately unless `lasts` or `script` is set. */
export type FakeResult = Partial<CommandResult> & {
  readonly lasts?: FakeWork;
  /** Runs a command whose result is not known at its start. `signal` aborts the command. */
  readonly script?: (
    signal: AbortSignal | undefined,
    onLine: (line: string) => void,
  ) => Promise<Partial<CommandResult>>;
};

/** The duration, output and effects of a long-running command. */
export interface FakeWork {
  readonly forMs: number;
  /** Lines of output, spread evenly. */
  readonly says?: readonly string[];
  /** How long the command takes to exit after a signal. */
  readonly stopMs?: number;
  /** Applies the command's effects on completion. Not called if the command is aborted or times out. */
  readonly end?: () => void;
}

/**
 * One agent process's access to the processes of its machine.
 *
 * Commands are simulated: `systemctl` drives the fake service manager; `install -d`, `mkdir`, `rmdir` and `rm` change
 * the disk; `loginctl` and `sync` always succeed. Tests supply other commands. Any other command fails with `not-found`.
 */
export class FakeProcesses implements Processes {
  readonly #machine: FakeMachine;
  readonly #faults: Faults;
  readonly #commands: ReadonlyMap<string, FakeCommand>;
  /** Every command line that was run, for tests. */
  readonly commandLines: string[] = [];

  constructor(
    machine: FakeMachine,
    faults = new Faults(),
    commands: Readonly<Record<string, FakeCommand>> = {},
  ) {
    this.#machine = machine;
    this.#faults = faults;
    this.#commands = new Map(Object.entries({
      ...diskCommands,
      ...(machine.systemd && managerCommands),
      ...commands,
    }));
  }

  run(command: Command, signal?: AbortSignal): Promise<CommandResult> {
    const line = command.argv.join(" ");
    this.commandLines.push(line);
    return this.#faults.attempt({
      operation: "run",
      subject: line,
      isEffect: !isObserving(command.argv),
      perform: () => this.perform(command, signal),
    });
  }

  /** Runs a command's model on the machine, independently of the agent and its faults. */
  perform(
    command: Command,
    signal?: AbortSignal,
    onLine?: (line: string) => void,
  ): CommandResult | Promise<CommandResult> {
    const { lasts, script, ...result } = this.#result(command);
    if (script) {
      return script(signal, (line) => onLine?.(line)).then((end) => ({ ...result, ...end }));
    }
    if (lasts) return this.#work(command, lasts, result, signal, onLine);
    const started = this.#machine.systemd?.whenStarted(command.argv);
    return started ? started.then(() => result) : result;
  }

  async #work(
    { timeoutMs }: Command,
    { forMs, says = [], stopMs, end }: FakeWork,
    result: CommandResult,
    signal?: AbortSignal,
    onLine?: (line: string) => void,
  ): Promise<CommandResult> {
    const { exit: _, ...unfinished } = result;
    const { clock } = this.#machine;
    try {
      for (const line of says) {
        onLine?.(line);
        await clock.sleep(Math.min(forMs, timeoutMs) / says.length, signal);
      }
      if (says.length === 0) await clock.sleep(Math.min(forMs, timeoutMs), signal);
    } catch {
      if (stopMs !== undefined) await clock.sleep(stopMs);
      return { ...unfinished, failure: "aborted" };
    }
    if (forMs > timeoutMs) return { ...unfinished, failure: "timeout" };
    end?.();
    return result;
  }

  spawnDetached(command: DetachedCommand): Promise<ProcessIdentity> {
    return this.#faults.attempt({
      operation: "spawnDetached",
      subject: command.argv.join(" "),
      isEffect: true,
      perform: () => {
        const unit = command.record && baseNameOf(command.record.path);
        const process = this.#machine.start({ ...command, ...(unit && { unit }) });
        const { pid, startTicks } = process;
        if (command.argv.includes(guardName)) simulateWatchdog(this.#machine, process);
        if (command.record) {
          const { path, note } = command.record;
          const record = new TextEncoder().encode(`${pid} ${startTicks} ${note}\n`);
          if (this.#machine.disk.find(path, false)) this.#machine.disk.remove(path);
          this.#machine.disk.writeNew(path, record, 0o644);
        }
        return { pid, startTicks };
      },
    });
  }

  attach(command: Parameters<Processes["attach"]>[0]): AttachedProcess {
    const result = this.#result({ ...command, timeoutMs: 0 });
    return {
      stdin: new WritableStream(),
      stdout: streamOf(result.stdout),
      stderr: streamOf(result.stderr),
      exit: Promise.resolve(result.exit ?? 127),
      kill: () => {},
    };
  }

  isRunning(identity: ProcessIdentity): Promise<boolean> {
    return this.#faults.attempt({
      operation: "isRunning",
      subject: String(identity.pid),
      isEffect: false,
      perform: () => this.#machine.isRunning(identity),
    });
  }

  end(identity: ProcessIdentity, graceMs: number): Promise<void> {
    return this.#faults.attempt({
      operation: "end",
      subject: String(identity.pid),
      isEffect: true,
      perform: async () => {
        const process = this.#machine.running().find((each) =>
          each.pid === identity.pid && each.startTicks === identity.startTicks
        );
        if (!process) return;
        this.#machine.terminate(process);
        if (!this.#machine.isRunning(process)) return;
        const slowMs = process.behaviour.endsAfterTermMs ?? 0;
        await this.#machine.clock.sleep(Math.min(slowMs, graceMs));
        this.#machine.exit(process);
      },
    });
  }

  which(name: string): Promise<string | undefined> {
    return Promise.resolve(this.#commands.has(name) ? `/usr/bin/${name}` : undefined);
  }

  #result(command: Command): CommandResult & FakeResult {
    const model = this.#commands.get(command.argv[0].split("/").at(-1)!);
    const nothing = { stdout: "", stderr: "", truncated: false };
    if (!model) return { ...nothing, failure: "not-found" };
    try {
      return { ...nothing, exit: 0, ...model(command.argv, this.#machine, command) };
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      return { ...nothing, exit: 1, stderr: `${command.argv[0]}: ${error.message}\n` };
    }
  }
}

/** Watches a machine's units: reports systemd state changes or, without systemd, process exits. */
export class FakeUnitWatch implements UnitWatch {
  readonly #machine: FakeMachine;

  constructor(machine: FakeMachine) {
    this.#machine = machine;
  }

  watch(onChange: (unit: string | undefined) => void): Promise<() => Promise<void>> {
    const { systemd } = this.#machine;
    const stop = systemd
      ? systemd.watch(onChange)
      : this.#machine.onExit(({ unit }) => unit !== undefined && onChange(unit));
    return Promise.resolve(() => Promise.resolve(stop()));
  }
}

/** Returns the unit name, which is the base name of the pid file. */
function baseNameOf(path: string): string {
  return path.slice(path.lastIndexOf("/") + 1).replace(/\.pid$/, "");
}

/** Verbs that mark a command as read-only. */
const observingVerbs = new Set(["show", "is-active", "list-units", "cat", "status"]);

function isObserving(argv: readonly string[]): boolean {
  return argv.some((word) => observingVerbs.has(word)) || argv[0] === "ss" ||
    argv[0] === "stat";
}

const managerCommands: Readonly<Record<string, FakeCommand>> = {
  systemctl: (argv, machine) => machine.systemd!.run(argv),
  "podman-system-generator": (_, machine) => machine.systemd!.quadlets.dryRun(),
  "systemd-path": () => ({ stdout: "/home/khutulun/.local/share\n" }),
  loginctl: () => ({}),
  journalctl: () => ({}),
};

const diskCommands: Readonly<Record<string, FakeCommand>> = {
  sync: () => ({}),
  true: () => ({}),
  false: () => ({ exit: 1 }),
  mkdir: (argv, machine) => makeDirectories(argv, machine),
  install: (argv, machine) => {
    if (!argv.includes("-d")) return { exit: 1, stderr: "install: only -d is modelled\n" };
    return makeDirectories(argv, machine);
  },
  rmdir: (argv, machine) => {
    for (const path of pathsOf(argv)) machine.disk.removeDirectory(path);
    return {};
  },
  touch: (argv, machine) => {
    const date = argv.find((word) => word.startsWith("--date=@"))?.slice("--date=@".length);
    const timeMs = date === undefined ? machine.clock.nowMs() : Number(date) * 1_000;
    for (const path of pathsOf(argv)) writeStamp(machine, path, timeMs);
    return {};
  },
  rm: (argv, machine) => {
    for (const path of pathsOf(argv)) machine.disk.removeAll(path);
    return {};
  },
  ss: (argv, machine) => ({
    stdout: machine.listeners().map(({ socket, process }) => {
      const [protocol, port] = socket.split("/");
      // `ss` prints the "Netid" column only if several socket types are requested.
      const kind = /^-\w*u/.test(argv[1] ?? "") ? `${protocol} ` : "";
      return `${kind}LISTEN 0 128 0.0.0.0:${port} 0.0.0.0:* users:(("${
        process.argv[0]
      }",pid=${process.pid},fd=3))\n`;
    }).join(""),
  }),
};

function makeDirectories(argv: readonly string[], machine: FakeMachine): Partial<CommandResult> {
  const modeAt = argv.indexOf("-m");
  const modeText = modeAt > 0 ? argv[modeAt + 1] : argv.find((word) => /^--mode=/.test(word))
    ?.slice("--mode=".length);
  const mode = modeText === undefined ? 0o755 : parseInt(modeText, 8);
  for (const path of pathsOf(argv)) {
    machine.disk.makeDirectory(path, mode, true);
    machine.disk.change(path, { mode });
  }
  return {};
}

function pathsOf(argv: readonly string[]): string[] {
  return argv.slice(1).filter((word) => word.startsWith("/"));
}

function streamOf(text: string): ReadableStream<Uint8Array> {
  return new ReadableStream({
    start(controller) {
      if (text !== "") controller.enqueue(new TextEncoder().encode(text));
      controller.close();
    },
  });
}
