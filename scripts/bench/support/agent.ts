import { existsSync } from "node:fs";
import { BenchClient } from "./client.ts";
import { registerCleanup } from "../runner/cleanup.ts";
import { must } from "../../../tests/lab/command.ts";

const waitMsMax = 120_000;
const listsMax = 5;

/**
 * Returns a template of `count` processes. Each process creates a marker file in the directory of the input `mark`, and
 * then sleeps.
 */
export function sleepersTemplate(count: number): string {
  return `tosca_definitions_version: tosca_2_0
imports: [ { profile: org.khutulun:1.0 } ]
service_template:
  inputs:
    mark: { type: string }
  node_templates:
    sleeper:
      type: Process
      properties:
        command: [ sh, -c, ${JSON.stringify(markAndSleep)} ]
        environment: { MARK: { $get_input: mark } }
  policies:
  - copies:
      type: Redundancy
      targets: [ sleeper ]
      properties: { min: ${count} }
`;
}

/** Like `sleepersTemplate()`, but an update replaces all processes at once. */
export function replaceableTemplate(count: number): string {
  return sleepersTemplate(count).replace(`{ min: ${count} }`, `{ min: 0, max: ${count} }`) +
    `  - turns:
      type: Update
      targets: [ sleeper ]
      properties: { parallel: ${count}, min_uptime: 0 s }
`;
}

/** Like `sleepersTemplate()`, with one process on every host. */
export function eachHostTemplate(): string {
  return sleepersTemplate(1).replace("Redundancy", "Placement").replace(
    "min: 1",
    "each_host: true",
  );
}

/** The script of a benchmark process: creates a marker file named after its pid in `$MARK`, and then sleeps. */
export const markAndSleep = ': > "$MARK/$$"; exec sleep 100000';

export interface BenchAgentOptions {
  /**
   * The only services that may have processes, in the order of their deletion. Cleanup then deletes only these services, and removes
   * the files of the other services with the agent's directory.
   */
  readonly onlyRunning?: readonly string[];
  /** The command that starts Khutulun. Defaults to the bundle, which is the program inside the executable. */
  readonly program?: readonly string[];
  /** The token of the cluster to join. By default, the agent creates a cluster. */
  readonly token?: string;
  readonly env?: Readonly<Record<string, string>>;
}

/** A real agent in a temporary directory, controlled through its API. `close` stops the agent and its services. */
export class BenchAgent extends BenchClient {
  readonly directory: string;
  /** Deletes the services, stops the agent and removes its directory. Idempotent. */
  readonly close: () => Promise<void> = registerCleanup(() => this.#end());
  #process: Deno.ChildProcess;
  readonly #options: BenchAgentOptions;
  #isClosing = false;
  #marks = 0;

  private constructor(
    directory: string,
    process: Deno.ChildProcess,
    options: BenchAgentOptions,
  ) {
    super(socketOf(directory));
    this.#options = options;
    this.directory = directory;
    this.#process = process;
  }

  /** Starts an agent and waits until it responds. */
  static async start(given: BenchAgentOptions = {}): Promise<BenchAgent> {
    const program = given.program ??
      (await import("../../../tests/support/system/bundled_program.ts")).bundledProgram;
    const options = { ...given, program };
    const directory = await Deno.makeTempDir({ prefix: "khutulun-bench-" });
    const agent = new BenchAgent(directory, spawnAgent(directory, options), options);
    try {
      await agent.#waitUntilReady();
      return agent;
    } catch (error) {
      await agent.close();
      throw error;
    }
  }

  get pid(): number {
    return this.#process.pid;
  }

  override async deploy(service: string, template: string, inputs: Record<string, string> = {}) {
    if (this.#isClosing) throw new Error("The agent is being closed");
    return await super.deploy(service, template, inputs);
  }

  /** Runs a CLI command against this agent, and returns its output. */
  command(...args: string[]): Promise<string> {
    const { program = [], env } = this.#options;
    return must([...program, ...args, "--root", this.directory], { env, timeoutMs: waitMsMax });
  }

  /** Stops the agent, calls `meanwhile`, restarts the agent and waits until it responds. */
  async restart(meanwhile: () => void = () => {}): Promise<void> {
    this.#process.kill("SIGTERM");
    await this.#process.status;
    meanwhile();
    this.#process = spawnAgent(this.directory, this.#options);
    await this.#waitUntilReady();
  }

  async #waitUntilReady(): Promise<void> {
    const socket = { transport: "unix", path: socketOf(this.directory) } as const;
    await until("the agent responds", () => Deno.connect(socket).then(closed, no), 5);
    await this.client.call("status", {});
  }

  /** Creates a directory for the processes' marker files. */
  async newMarks(): Promise<string> {
    const path = `${this.directory}/marks-${this.#marks++}`;
    await Deno.mkdir(path);
    return path;
  }

  async #end(): Promise<void> {
    this.#isClosing = true;
    try {
      const { onlyRunning } = this.#options;
      if (onlyRunning === undefined) await this.removeAll();
      for (const service of onlyRunning ?? []) {
        if (existsSync(`${this.directory}/state/namespaces/default/service/${service}`)) {
          await this.remove(service);
        }
      }
    } finally {
      this.client.close();
      try {
        this.#process.kill("SIGTERM");
      } catch {
        // The agent has already exited.
      }
      await this.#process.status;
      await Deno.remove(this.directory, { recursive: true });
    }
  }

  /**
   * Deletes all services. Repeats the listing, because a deploy in flight can add a service after the first listing.
   */
  async removeAll(): Promise<void> {
    for (let lists = 0; lists < listsMax; lists++) {
      const services = await this.client.call("services", { query: {} }).catch(() => []);
      if (services.length === 0) return;
      await inParallel(4, services, ({ ref }) => this.remove(ref.service));
    }
  }
}

function spawnAgent(directory: string, options: BenchAgentOptions): Deno.ChildProcess {
  const { program: [command, ...args] = [], env, token } = options;
  const enter = token === undefined ? ["seed"] : ["join", token, "--no-install"];
  return new Deno.Command(command, {
    args: [...args, ...enter, "--root", directory, "--address", "127.0.0.1"],
    env,
    stdin: "null",
    stdout: "null",
    stderr: "null",
    detached: true, // Shields the agent from Ctrl-C: cleanup needs the agent to stop its services.
  }).spawn();
}

/** Waits until `count` processes have created their marker files. */
export function untilMarked(marks: string, count: number): Promise<void> {
  return until(`${count} processes run`, () => [...Deno.readDirSync(marks)].length >= count, 1);
}

/** Polls until the condition holds. Throws after two minutes. */
export async function until(
  what: string,
  condition: () => boolean | Promise<boolean>,
  pauseMs = 50,
): Promise<void> {
  const deadline = performance.now() + waitMsMax;
  while (!await condition()) {
    if (performance.now() > deadline) {
      throw new Error(`Timed out after two minutes waiting until ${what}`);
    }
    await new Promise((resolve) => setTimeout(resolve, pauseMs));
  }
}

/** Calls `work` for each value, with at most `concurrency` calls in flight. */
export async function inParallel<T>(
  concurrency: number,
  values: readonly T[],
  work: (value: T) => Promise<void>,
): Promise<void> {
  const queue = values.values();
  const lane = async () => {
    for (const value of queue) await work(value);
  };
  await Promise.all(Array.from({ length: concurrency }, lane));
}

function socketOf(directory: string): string {
  return `${directory}/run/khutulun/agent.sock`;
}

function closed(connection: Deno.Conn): boolean {
  connection.close();
  return true;
}

function no(): boolean {
  return false;
}
