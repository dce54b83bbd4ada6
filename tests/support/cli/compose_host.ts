/** The CLI against a simulated host that has the real compiler, the built-in plugins, podman and sealed secrets. */
import { equal } from "node:assert/strict";
import { HostTrust } from "../../../core/agent/features/security/trust/host_trust.ts";
import { type Agent, toscaLanguage } from "../../../core/agent/mod.ts";
import { Client, type Connection } from "../../../core/api/mod.ts";
import type { Caller } from "../../../core/api/server/mod.ts";
import type { CliEnvironment } from "../../../core/cli/mod.ts";
// Loaded ahead, because virtual time would pass while the CLI loads the module.
import "../../../core/import/mod.ts";
import { readEmbedded } from "../../../core/platform/embedded/mod.ts";
import type { Faults, Program, VirtualClock } from "../../../core/sim/mod.ts";
import { parseData } from "../../../core/yaml/mod.ts";
import { serveInMemory } from "../fake_agent.ts";
import { ContainerLifecycle } from "../simulation/container_lifecycle.ts";
import { fakeLoopbackRules } from "../plugins/fake_loopback_rules.ts";
import { ownerScript } from "../plugins/fake_owners.ts";
import { IncludedPluginsHost } from "../simulation/included_plugins_host.ts";
import type { SimulatedHost } from "../simulation/simulated_host.ts";
import { type CliRun, type FakeCliOptions, runInMemory } from "./fake_environment.ts";
import { ContainerCluster } from "../simulation/container_cluster.ts";
import { x509 } from "../../../core/trust/_x509.ts";

type RunOptions = FakeCliOptions & { readonly caller?: Caller };

/** Containers run until they are stopped, except that a container named `migrate` exits with 0. */
const defaultProgram: Program = (argv) =>
  argv.join(" ").includes("migrate") ? { exitsAfterMs: 1_000 } : {};

export class ComposeHost {
  /** The user's files, by path. */
  readonly files: Record<string, string> = {};
  /** The library of the executable, by name. */
  library: Awaited<ReturnType<CliEnvironment["library"]>> = new Map();
  /** Everything that commands have printed. */
  output = "";

  private constructor(readonly host: SimulatedHost, readonly agent: Agent) {}

  /** Runs `test` on the first of three hosts. The hosts have no keys, so they cannot store secrets. */
  static async inCluster(
    test: (first: ComposeHost, hosts: ContainerCluster) => Promise<void>,
    program: Program = defaultProgram,
    facts: Record<string, string> = {},
  ): Promise<void> {
    await IncludedPluginsHost.withCluster(async (cluster) => {
      cluster.language = toscaLanguage();
      cluster.profiles = (await readEmbedded(new URL("../../../", import.meta.url))).profiles;
      const hosts = new ContainerCluster(cluster);
      for (let count = 0; count < 3; count++) await hosts.add("x86_64", facts);
      await hosts.pass(3_000);
      const restoreCrypto = await holdDuringCrypto(cluster.clock);
      try {
        await test(new ComposeHost(cluster.of("alpha").host, cluster.agent("alpha")), hosts);
      } finally {
        restoreCrypto();
      }
    }, program);
  }

  static async with(
    test: (host: ComposeHost, faults: Faults) => Promise<void>,
    program: Program = defaultProgram,
    surroundings: Pick<
      SimulatedHost["surroundings"],
      "commands" | "gauges" | "http" | "renderer" | "stateFiles"
    > = {},
  ): Promise<void> {
    await IncludedPluginsHost.with(async (seeded) => {
      const host = await seeded(program);
      new ContainerLifecycle(host, "pull").podman.imageFetchMs = 0;
      const embedded = await readEmbedded(new URL("../../../", import.meta.url));
      const succeed = () => ({});
      const rules = fakeLoopbackRules("iptables", host.surroundings.commands?.sh).commands;
      host.surroundings = {
        ...host.surroundings,
        ...surroundings,
        commands: {
          ...host.surroundings.commands,
          ...rules,
          sh: (argv, machine, command) =>
            ownerScript(argv, machine) ?? rules.sh(argv, machine, command),
          getent: succeed,
          groupadd: succeed,
          useradd: succeed,
          chown: (argv, { disk }) => {
            const [uid, gid] = argv.at(-3)!.split(":").map(Number);
            disk.change(argv.at(-1)!, { uid, gid });
            return {};
          },
          ...surroundings.commands,
        },
      };
      host.language = toscaLanguage();
      host.builtIn = { digest: "test", read: () => Promise.resolve(embedded) };
      const restoreCrypto = await holdDuringCrypto(host.clock);
      try {
        const { own, config, hostName } = host.options;
        const { cluster } = parseData(host.files()[`${config}/agent.yaml`]) as { cluster: string };
        const owner = { own, cluster, host: hostName, address: "10.0.0.1" };
        const trust = await host.clock.run(HostTrust.seed(host.ports().ports, owner));
        Object.assign(host.options, {
          trust,
          isRelocated: false,
          facts: { architecture: "x86_64" },
        });
        const { agent, faults, stop } = await host.start();
        try {
          await host.clock.advance(1_000);
          await test(new ComposeHost(host, agent), faults);
        } finally {
          await stop();
        }
      } finally {
        restoreCrypto();
      }
    });
  }

  /** Runs a command line, whose words are separated by spaces. */
  async run(line: string, { caller, ...world }: RunOptions = {}): Promise<CliRun> {
    const { clock } = this.host;
    const served = serveInMemory(this.agent.handlers, { caller });
    // The command loads its modules in real time before its first request.
    const release = clock.hold();
    const connection: Connection = {
      ...served,
      fetch(address, init) {
        release();
        return served.fetch(address, init);
      },
    };
    const running = runInMemory(line.split(" "), {
      files: this.files,
      library: () => Promise.resolve(this.library),
      connection,
      ...world,
    });
    const result = await clock.run(running.finally(release));
    this.output += result.stdout + result.stderr;
    return result;
  }

  /** Like `run()`, for a command that must succeed. */
  async succeed(line: string, options?: RunOptions): Promise<CliRun> {
    const result = await this.run(line, options);
    equal(result.code, 0, `${line}\n${result.stdout}${result.stderr}`);
    return result;
  }

  /** Calls the API as an administrator. */
  call<T>(request: (client: Client) => Promise<T>): Promise<T> {
    return this.host.clock.run(request(new Client(serveInMemory(this.agent.handlers))));
  }

  /** Returns the process id of each running container, by slot. */
  pids(): Record<string, number> {
    return Object.fromEntries(
      this.host.machine.running().flatMap(({ unit = "", pid }) => {
        const instance = /\.([\w-]+-\d+b*)\.service$/.exec(unit)?.[1];
        return instance === undefined ? [] : [[instance, pid]];
      }),
    );
  }

  /** Returns the paths of the host's files that contain a text. */
  filesWith(text: string): string[] {
    return Object.entries(this.host.files()).filter(([, content]) => content.includes(text))
      .map(([path]) => path);
  }
}

/** Pauses virtual time during Web Crypto calls, which run on real threads. Returns the function that undoes this. */
export async function holdDuringCrypto(clock: VirtualClock): Promise<() => void> {
  // The virtual clock cannot see the first import of the library.
  await x509();
  type Method = (...args: unknown[]) => Promise<unknown>;
  const subtle = crypto.subtle as unknown as Record<string, Method>;
  const names = Object.getOwnPropertyNames(SubtleCrypto.prototype)
    .filter((name) => name !== "constructor");
  for (const name of names) {
    const method = subtle[name].bind(subtle);
    subtle[name] = (...args) => method(...args).finally(clock.hold());
  }
  return () => names.forEach((name) => delete subtle[name]);
}
