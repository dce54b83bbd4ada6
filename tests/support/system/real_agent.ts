/** A real agent process with its own root directory, and the commands that a user runs against it. */
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { bootVariable } from "../../../core/platform/processes/_spawn_detached.ts";
import { bundledProgram } from "./bundled_program.ts";
import { eventually } from "../eventually.ts";
import { killIfRunning, Sandbox, type SandboxProcess } from "./sandbox.ts";
import { listTree } from "./live_tree.ts";

/** Temporary files, and the parts of the state that an agent writes periodically. */
const volatile =
  /\/(?:\.[^/]*|heartbeat|(?:listeners|data-counter)\.yaml|events[^/]*|audit|state-backups\/automatic\.\w+)$/;

export interface CommandResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface SpawnOptions {
  /** A wrapper that runs the command: `["setpriv", …]`. */
  readonly through?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
}

export interface RunOptions extends SpawnOptions {
  /** Called while the command runs, with a function that returns its output so far. */
  readonly during?: (child: Deno.ChildProcess, output: () => CommandOutput) => Promise<void>;
}

type CommandOutput = Omit<CommandResult, "code">;

export class RealAgent {
  readonly #sandbox = new Sandbox();
  #process: { readonly pid: number; readonly exited: Promise<unknown> } | undefined;
  #log = "";

  /** Creates the directory without starting the agent. The caller must call `close()`; prefer `with()`. */
  constructor(readonly host?: string) {}

  /** Runs `work` with an agent that is not started yet. Prints the log if `work` fails, and always cleans up. */
  static async with(work: (agent: RealAgent) => Promise<void>): Promise<void> {
    const agent = new RealAgent();
    try {
      await work(agent);
    } catch (error) {
      agent.printLog();
      throw error;
    } finally {
      await agent.close();
    }
  }

  /** Like `with()`, but starts the agent first. */
  static withRunning(work: (agent: RealAgent) => Promise<void>): Promise<void> {
    return RealAgent.with(async (agent) => {
      await agent.start();
      await untilPublished(`${agent.directory}/state`);
      await work(agent);
    });
  }

  get directory(): string {
    return this.#sandbox.directory;
  }

  /** The environment in which a command finds this agent. */
  get environment(): Record<string, string> {
    return {
      KHUTULUN_ROOT: this.directory,
      ...this.host && { KHUTULUN_HOST: this.host },
      PATH: this.#sandbox.path,
      DENO_NO_UPDATE_CHECK: "1",
    };
  }

  get isRunning(): boolean {
    return this.#process !== undefined;
  }

  get pid(): number {
    return this.#process!.pid;
  }

  /** Everything that the agent has logged, across restarts. */
  get log(): string {
    return this.#log;
  }

  /** Starts the agent on loopback with `seed`, which creates a cluster unless the host already has one. */
  start(args: readonly string[] = [], options: SpawnOptions = {}): Promise<void> {
    return this.launch(["seed", "--address", "127.0.0.1", ...args], options);
  }

  /** Starts the agent with the given command line, and waits until it serves its socket. */
  async launch(args: readonly string[], options: SpawnOptions = {}): Promise<void> {
    assert(!this.isRunning, "The agent is already running");
    const logStart = this.#log.length;
    const child = this.#spawn(args, options);
    const append = (text: string) => this.#log += text;
    const exited = Promise.all([
      child.status,
      read(child.stdout, append),
      read(child.stderr, append),
    ])
      .finally(() => this.#process = undefined);
    this.#process = { pid: child.pid, exited };
    const isServing = () => this.#log.includes("The agent answers", logStart);
    await eventually(() => isServing() || !this.isRunning);
    assert(isServing(), `The agent exited during its start:\n${this.#log.slice(logStart)}`);
  }

  /** Stops the agent. Its workloads keep running. */
  async stop(signal: Deno.Signal = "SIGTERM"): Promise<void> {
    if (this.#process) killIfRunning(this.#process.pid, signal);
    await eventually(() => !this.isRunning);
    // A child that the agent has forked holds the agent's lock and socket until it calls exec(2).
    const isFork = ({ command }: SandboxProcess) => /\/main\.js (?:seed|join)\b/.test(command);
    await eventually(() => !this.processes().some(isFork));
  }

  /** Kills the agent and every other process of its host, as a power loss does. */
  async powerOff(): Promise<void> {
    await this.#sandbox.killProcesses();
    await this.#process?.exited;
  }

  /** Kills every process of the host and deletes its directory. */
  async close(): Promise<void> {
    await this.powerOff();
    await this.#sandbox.remove();
  }

  /** Runs a command until it exits. */
  async run(args: readonly string[], options: RunOptions = {}): Promise<CommandResult> {
    const child = this.#spawn(args, options);
    const output = { stdout: "", stderr: "" };
    const [{ code }] = await Promise.all([
      child.status,
      read(child.stdout, (text) => output.stdout += text),
      read(child.stderr, (text) => output.stderr += text),
      options.during?.(child, () => output),
    ]);
    return { code, ...output };
  }

  /** Runs a command that must succeed, and returns its standard output. */
  async must(...args: string[]): Promise<string> {
    const { code, stdout, stderr } = await this.run(args);
    assert.equal(code, 0, `khutulun ${args.join(" ")}\n${stdout}${stderr}`);
    return stdout;
  }

  /** Runs a command that must succeed, and returns its JSON output. */
  // deno-lint-ignore no-explicit-any -- each test knows the type of its command's output
  async ask(...args: string[]): Promise<any> {
    return JSON.parse(await this.must(...args, "-o", "json"));
  }

  /** Writes a file below the agent's directory, and returns its path. */
  async write(name: string, text: string): Promise<string> {
    const path = `${this.directory}/${name}`;
    await Deno.mkdir(path.slice(0, path.lastIndexOf("/")), { recursive: true });
    await Deno.writeTextFile(path, text);
    return path;
  }

  /** Returns every process of this host: the agent, commands, workloads and their children. */
  processes(): SandboxProcess[] {
    return this.#sandbox.processes();
  }

  /** Returns the main process of each workload that runs on this host. */
  workloads(): SandboxProcess[] {
    return this.processes().filter((each) =>
      each.isSessionLeader && bootVariable in each.environment
    );
  }

  /** Returns the files and folders that exist for services in the host's data, runtime and log directories. */
  serviceFiles(): string[] {
    return ["var/data", "run", "log"]
      .flatMap((place) => listTree(`${this.directory}/${place}`, /\/run\/khutulun$/));
  }

  /** Returns the files of the state that a change to a service would touch. */
  state(): string[] {
    return stateFiles(this.directory);
  }

  printLog(): void {
    console.error(`--- log of ${this.host ?? "the agent"}\n${this.#log}`);
  }

  /** Returns the command line that runs a command; use it with `environment`. */
  argvOf(args: readonly string[]): string[] {
    return [...bundledProgram, ...args];
  }

  #spawn(args: readonly string[], { through = [], env }: SpawnOptions): Deno.ChildProcess {
    const [program, ...rest] = [...through, ...this.argvOf(args)];
    return new Deno.Command(program, {
      args: rest,
      env: { ...this.environment, ...env },
      stdin: "null",
      stdout: "piped",
      stderr: "piped",
    }).spawn();
  }
}

/** Waits until every host has published its sealing key, which is the last file that a new agent adds to the state. */
export function untilPublished(state: string): Promise<void> {
  return eventually(() =>
    [...Deno.readDirSync(`${state}/hosts`)]
      .every(({ name }) => existsSync(`${state}/hosts/${name}/seal.yaml`))
  );
}

/** Returns the files in `directory/state`, except temporary files and those that agents write periodically. */
export function stateFiles(directory: string): string[] {
  return listTree(`${directory}/state`, volatile).filter((path) => !path.endsWith("/"))
    .map((path) => path.slice(directory.length));
}

async function read(
  stream: ReadableStream<BufferSource>,
  onText: (text: string) => void,
): Promise<void> {
  for await (const text of stream.pipeThrough(new TextDecoderStream())) onText(text);
}
