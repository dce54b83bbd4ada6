/**
 * Runs the health checks of healthy containers directly with their OCI runtime, which takes a fraction of the CPU time of
 * `podman exec`. The command gets the process definition of the container: its user, environment, capabilities and labels.
 *
 * `podman exec` runs the first check and repeats a failed one, so a runtime that does not work cannot make a container unhealthy.
 */
import { LruCache } from "../../../base/mod.ts";
import type { Command, CommandResult, Files, Processes } from "../../../ports/mod.ts";
import { directChecks } from "../../../plugin/mod.ts";
import type { CheckCleanup } from "./check_cleanup.ts";

const { inspect, runtimes } = directChecks;
const containersMax = 4_096;
const inspectTimeoutMs = 10_000;

interface Bundle {
  readonly id: string;
  readonly runtime: string;
  readonly config: string;
}

interface KnownContainer {
  isHealthy?: boolean;
  bundle?: Bundle;
  /** The runtime has failed at its first attempt, although podman has passed the same check. */
  needsPodman?: boolean;
}

export class ContainerChecks {
  readonly #containers = new LruCache<KnownContainer>({ entriesMax: containersMax });

  constructor(
    private readonly processes: Pick<Processes, "run" | "which">,
    private readonly files: Pick<Files, "readText">,
    private readonly cleanup: Pick<CheckCleanup, "run">,
  ) {}

  /** Runs `args` inside an instance. `enter` is the instance's command prefix, and `pid` identifies its current run. */
  async run(
    { enter, pid }: { readonly enter: readonly string[]; readonly pid?: unknown },
    args: readonly string[],
    timeoutMs: number,
    signal?: AbortSignal,
  ): Promise<CommandResult> {
    const name = enter.at(-1)!;
    const instance = `${name} ${pid}`;
    const entered = (): Promise<CommandResult> =>
      this.runCommand(instance, { argv: [...enter, ...args], timeoutMs }, signal);
    // Rootless podman has another prefix. Its runtime works only inside podman's user namespace.
    if (directChecks.enter.some((word, at) => enter[at] !== word)) return await entered();
    const known = this.#containers.get(instance) ?? {};
    this.#containers.set(instance, known);
    const isDirect = known.bundle !== undefined || known.isHealthy && !known.needsPodman;
    const bundle = isDirect ? known.bundle ?? await this.#inspect(name, signal) : undefined;
    // Only a failure shows the output. A check that times out is repeated by the pass that reports the failure.
    const limits = { timeoutMs, ...(known.isHealthy && { outputBytesMax: 0 }) };
    const direct = bundle && await this.#runDirectly(instance, bundle, args, limits, signal);
    if (direct?.exit === 0) known.bundle = bundle;
    const isFinal = direct?.exit === 0 ||
      direct?.failure === "timeout" && known.bundle !== undefined;
    const result = isFinal ? direct : await entered();
    known.isHealthy = result.exit === 0;
    if (isDirect && known.isHealthy && !known.bundle) known.needsPodman = true;
    return result;
  }

  /** Runs a check's complete command. If the command enters a container, a timeout also ends the processes there. */
  runCommand(instance: string, command: Command, signal?: AbortSignal): Promise<CommandResult> {
    const { argv } = command;
    const at = argv.findIndex((word, index) =>
      word === directChecks.enter[0] && argv[index + 1] === directChecks.enter[1]
    );
    if (at < 0) return this.processes.run(command, signal);
    return this.cleanup.run(
      instance,
      (variable) => ({ ...command, argv: argv.toSpliced(at + 2, 0, `--env=${variable}`) }),
      signal,
    );
  }

  async #inspect(name: string, signal?: AbortSignal): Promise<Bundle | undefined> {
    const paths = await Promise.all(runtimes.map((each) => this.processes.which(each)));
    if (!paths.some(Boolean)) return undefined;
    const argv = [...inspect, name];
    const { stdout } = await this.processes.run({ argv, timeoutMs: inspectTimeoutMs }, signal);
    const [, id, runtime, config] = /^(\w+) (\w+) (\/.+)$/m.exec(stdout) ?? [];
    return runtimes.includes(runtime) ? { id, runtime, config } : undefined;
  }

  async #runDirectly(
    instance: string,
    { config, id, runtime }: Bundle,
    args: readonly string[],
    limits: Pick<Command, "timeoutMs" | "outputBytesMax">,
    signal?: AbortSignal,
  ): Promise<CommandResult | undefined> {
    // The file has secret variables, so it is neither cached nor copied to the disk. It is missing if the container is gone.
    const process = await this.files.readText(config).then((text) => JSON.parse(text).process)
      .catch(() => undefined);
    if (!process) return undefined;
    return await this.cleanup.run(instance, (variable) => ({
      argv: [runtime, "exec", "--process", "/dev/stdin", id],
      stdin: JSON.stringify({
        ...process,
        env: [...process.env ?? [], variable],
        args,
        terminal: false,
      }),
      ...limits,
    }), signal);
  }
}
