import { shellLine } from "../base/mod.ts";
import { abbreviate, bold, formatCommand } from "./output.ts";

const waitMsMax = 60_000;
/** How many times `close()` checks for remaining services before it stops the agent anyway. */
const cleanupRoundsMax = 3;

/** The command that runs `khutulun`. */
export interface Program {
  readonly argv: readonly string[];
  /** The working directory. The default is the session's directory. */
  readonly folder?: string;
}

const root = new URL("../..", import.meta.url).pathname;

/** Runs `khutulun` from the sources of this checkout. */
export const checkoutProgram: Program = {
  argv: [Deno.execPath(), "run", "-A", "--no-prompt", `${root}main.ts`],
  folder: root,
};

/** A throwaway agent, with helpers that print commands as they run them. All of its files are inside `directory`. */
export class Session {
  readonly directory: string;
  #agent: Deno.ChildProcess | undefined;
  #isClosing = false;

  private constructor(
    directory: string,
    readonly program: Program,
    readonly host?: string,
    readonly isShown = true,
  ) {
    this.directory = directory;
  }

  /**
   * Creates the session's temporary directory, with `name` in its name. `host` overrides the agent's host name. If
   * `isShown` is false, commands are not echoed.
   */
  static async open(
    name: string,
    program = checkoutProgram,
    host?: string,
    isShown = true,
  ): Promise<Session> {
    const directory = await Deno.makeTempDir({ prefix: `khutulun-${name}-` });
    return new Session(directory, program, host, isShown);
  }

  get agentLog(): string {
    return `${this.directory}/agent.log`;
  }

  /** Starts the agent in the background, and waits until it responds. */
  startAgent(args: readonly string[]): Promise<void> {
    return this.#start(["seed", ...args]);
  }

  /** Joins a cluster with a token, then starts the agent like `startAgent()`. */
  joinAgent(token: string, args: readonly string[]): Promise<void> {
    return this.#start(["join", token, ...args]);
  }

  async #start(words: readonly string[]): Promise<void> {
    this.#echo(["khutulun", ...words.map(abbreviate)], ` >${this.agentLog} 2>&1 &`);
    const command = [...this.program.argv, ...words];
    this.#agent = new Deno.Command("sh", {
      args: ["-c", `exec "$@" >"$0" 2>&1`, this.agentLog, ...command],
      env: this.#env(),
      stdin: "null",
      detached: true,
    }).spawn();
    let ended: number | undefined;
    this.#agent.status.then(({ code }) => ended = code);
    this.#agent.unref();
    await this.until("the agent answers", async () => {
      if (ended !== undefined) throw new Error(`The agent exited with code ${ended}`);
      return (await this.#run(["namespace", "list"])).code === 0;
    });
    if (this.isShown) await Deno.stdout.write(await Deno.readFile(this.agentLog));
  }

  /** Prints and runs a `khutulun` command, passing its output through. Throws if the command fails. */
  async show(...args: string[]): Promise<void> {
    await this.#whileOpen();
    this.#echo(["khutulun", ...args]);
    const [command, ...first] = this.program.argv;
    const { code } = await new Deno.Command(command, {
      args: [...first, ...args],
      env: this.#env(),
      cwd: this.program.folder ?? this.directory,
      stdin: "null",
    }).spawn().status;
    await this.#whileOpen();
    if (code !== 0) throw new Error(`khutulun ${shellLine(args)} exited with code ${code}`);
  }

  /** Prints and runs any other command. Throws if the command fails. */
  async showCommand(...argv: string[]): Promise<string> {
    await this.#whileOpen();
    this.#echo(argv);
    const [command, ...args] = argv;
    const { code, stdout, stderr } = await new Deno.Command(command, {
      args,
      cwd: this.program.folder ?? this.directory,
    }).output();
    await Deno.stdout.write(stdout);
    await Deno.stdout.write(stderr);
    await this.#whileOpen();
    if (code !== 0) throw new Error(`${shellLine(argv)} exited with code ${code}`);
    return new TextDecoder().decode(stdout);
  }

  /** Runs a `khutulun` command silently with `-o json`, and returns the parsed output. */
  // deno-lint-ignore no-explicit-any -- only the demo reads this JSON, and it fails if the shape differs
  async ask(...args: string[]): Promise<any> {
    const { code, stdout, stderr } = await this.#run([...args, "-o", "json"]);
    await this.#whileOpen();
    if (code !== 0) {
      throw new Error(`khutulun ${shellLine(args)} exited with code ${code}:\n${stderr}`);
    }
    return JSON.parse(stdout);
  }

  /** Fetches a URL, and prints the equivalent `curl` command and the response. */
  async fetchPage(url: string): Promise<string> {
    this.#echo(["curl", "-s", url]);
    const response = await fetch(url, { headers: { connection: "close" } });
    const page = await response.text();
    console.log(page.trimEnd());
    if (!response.ok) throw new Error(`"${url}" answered ${response.status}`);
    return page;
  }

  /** Runs a `khutulun` command silently, and returns its stdout. Throws if the command fails. */
  async read(...args: string[]): Promise<string> {
    const { code, stdout, stderr } = await this.#run(args);
    await this.#whileOpen();
    if (code !== 0) {
      throw new Error(`khutulun ${shellLine(args)} exited with code ${code}:\n${stderr}`);
    }
    return stdout;
  }

  /** Polls until a condition is true. Throws after one minute. */
  async until(what: string, condition: () => Promise<boolean>): Promise<void> {
    const deadline = performance.now() + waitMsMax;
    while (!await condition()) {
      if (performance.now() > deadline) {
        throw new Error(`Timed out after one minute waiting until ${what}`);
      }
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
  }

  /** Stops the agent with SIGTERM, as systemd would. */
  async stopAgent(): Promise<void> {
    if (!this.#agent) return;
    const { status } = this.#agent;
    this.#agent.ref();
    try {
      this.#agent.kill("SIGTERM");
    } catch {
      // The agent has already exited.
    }
    await status;
    this.#agent = undefined;
  }

  /** Deletes the services, stops the agent and removes the directory. Continues even if a step fails. */
  async close(): Promise<void> {
    this.#isClosing = true;
    // An interrupted deploy may create its service after the first check.
    for (let round = 0; round < cleanupRoundsMax && this.#agent; round++) {
      const { stdout } = await this.#run(["service", "list", "-o", "name"]);
      const services = stdout.split("\n").filter(Boolean);
      if (services.length === 0) break;
      for (const each of services) await this.#run(["service", "delete", each, "--timeout", "30s"]);
    }
    await this.stopAgent();
    for (const { name } of listOrEmpty(`${this.directory}/run`)) {
      if (name.endsWith(".pid")) killProcessGroup(`${this.directory}/run/${name}`);
    }
    await Deno.remove(this.directory, { recursive: true }).catch((error) => {
      if (!(error instanceof Deno.errors.NotFound)) throw error;
    });
  }

  /** Returns the agent's pid while the agent runs. */
  pid(): number | undefined {
    return this.#agent?.pid;
  }

  /** Blocks forever once `close()` has begun, so that an interrupted demo creates nothing during cleanup. */
  async #whileOpen(): Promise<void> {
    if (this.#isClosing) await new Promise(() => {});
  }

  async #run(args: readonly string[]): Promise<{ code: number; stdout: string; stderr: string }> {
    const [command, ...first] = this.program.argv;
    const { code, stdout, stderr } = await new Deno.Command(command, {
      args: [...first, ...args],
      env: this.#env(),
      cwd: this.program.folder ?? this.directory,
      stdin: "null",
    }).output();
    const decode = (bytes: Uint8Array) => new TextDecoder().decode(bytes);
    return { code, stdout: decode(stdout), stderr: decode(stderr) };
  }

  #env(): Record<string, string> {
    return {
      KHUTULUN_ROOT: this.directory,
      DENO_NO_UPDATE_CHECK: "1",
      ...(this.host !== undefined && { KHUTULUN_HOST: this.host }),
    };
  }

  #echo(argv: readonly string[], after = ""): void {
    if (this.isShown) console.log(`\n${bold(formatCommand(argv, after))}`);
  }
}

/** Kills the process group of a process that a failed delete left behind. */
function killProcessGroup(pidPath: string): void {
  try {
    const pid = Number(Deno.readTextFileSync(pidPath).split(" ")[0]);
    if (pid > 1) Deno.kill(-pid, "SIGKILL");
  } catch {
    // The process has already exited.
  }
}

function listOrEmpty(path: string): Deno.DirEntry[] {
  try {
    return [...Deno.readDirSync(path)];
  } catch {
    return [];
  }
}
