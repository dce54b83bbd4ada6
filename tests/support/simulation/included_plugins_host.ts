/** A simulated host with systemd, whose agent runs the real built-in WebAssembly plugins in virtual time. */
import type { AgentPorts, Embedded } from "../../../core/agent/mod.ts";
import { seedCluster } from "../../../core/agent/mod.ts";
import type { PluginRuntime } from "../../../core/ports/mod.ts";
import {
  FakeBackgroundCommands,
  type FakeCommand,
  FakeProcesses,
  type FaultsOptions,
  type Program,
  type VirtualClock,
} from "../../../core/sim/mod.ts";
import { buildPlugins } from "../../../scripts/build/plugins.ts";
import { diskCommands } from "../plugins/plugin_host.ts";
import { unitDirectory } from "./service_lifecycle.ts";
import { TestCluster } from "./test_cluster.ts";
import { SimulatedHost } from "./simulated_host.ts";
import { sharedRuntime } from "../plugins/plugins.ts";
import { replayingRuntime } from "../plugins/replaying_runtime.ts";

const root = new URL("../../..", import.meta.url).pathname;

const defaultRuntime = replayingRuntime(sharedRuntime);

let packages: Promise<Embedded["plugins"]> | undefined;

type Commands = Readonly<Record<string, FakeCommand>>;

export class IncludedPluginsHost extends SimulatedHost {
  /** The plugin runtime of the next agent process. */
  runtime = defaultRuntime;
  readonly #plugins: Embedded["plugins"];
  readonly #commands: Commands;

  private constructor(
    plugins: Embedded["plugins"],
    { program, commands = {}, place }: {
      readonly program?: Program;
      readonly commands?: Commands;
      readonly place?: ConstructorParameters<typeof SimulatedHost>[2];
    },
  ) {
    super({ systemd: "system", unitDirectories: [unitDirectory], program }, {}, place);
    this.#plugins = plugins;
    this.#commands = commands;
    this.machine.disk.isJournaled = true; // systemctl, mkdir and rm sync nothing
    const { paths } = this.options;
    this.options = {
      ...this.options,
      systemd: "system",
      paths: { ...paths, units: unitDirectory, quadlets: "/etc/containers/systemd" },
    };
  }

  /** Runs `work` with a host factory. */
  static async with(
    work: (
      seeded: (program?: Program, commands?: Commands) => Promise<SimulatedHost>,
    ) => Promise<void>,
  ): Promise<void> {
    const plugins = await (packages ??= builtPackages());
    await work(async (program, commands) => {
      const host = new IncludedPluginsHost(plugins, { program, commands });
      await host.seed();
      return host;
    });
  }

  /** Runs `work` with a cluster that has no hosts yet. The hosts that are added have the built-in plugins. */
  static async withCluster(
    work: (cluster: TestCluster) => Promise<void>,
    program?: Program,
  ): Promise<void> {
    const plugins = await (packages ??= builtPackages());
    const cluster = new TestCluster();
    const builtIn = {
      digest: "sha256:0",
      read: () => Promise.resolve({ profiles: cluster.profiles, plugins }),
    };
    cluster.createHost = (_options, _models, place) => {
      const host = new IncludedPluginsHost(plugins, { place, program });
      host.options = { ...host.options, builtIn };
      return host;
    };
    try {
      await work(cluster);
    } finally {
      await cluster.close();
    }
  }

  override async seed(profiles: Embedded["profiles"] = new Map()): Promise<void> {
    const seed = { name: "test", address: this.options.listen.api.host };
    const embedded = { profiles, plugins: this.#plugins };
    await this.clock.run(seedCluster(this.ports().ports, this.options, seed, embedded));
  }

  override ports(faulty: Omit<FaultsOptions, "clock"> = {}) {
    const made = super.ports(faulty);
    const words = {
      web: () => ({}),
      client: () => ({}),
      ...this.#commands,
      ...this.surroundings.commands,
    };
    const processes = new FakeProcesses(this.machine, made.faults, { ...diskCommands, ...words });
    const pluginRuntime = inVirtualTime(this.runtime, this.clock);
    const background = new FakeBackgroundCommands(this.machine, made.faults, processes);
    const ports: AgentPorts = { ...made.ports, processes, background, pluginRuntime };
    return { ...made, ports, processes };
  }
}

/** Pauses the virtual clock while a plugin computes. The plugin's host calls may still take virtual time. */
function inVirtualTime(runtime: PluginRuntime, clock: VirtualClock): PluginRuntime {
  return {
    call: async (module, input, host, limits) => {
      let letGo = clock.hold();
      let served = 0;
      try {
        return await runtime.call(module, input, async (name, bytes) => {
          if (served++ === 0) letGo();
          try {
            return await host(name, bytes);
          } finally {
            if (--served === 0) letGo = clock.hold();
          }
        }, limits);
      } finally {
        letGo();
      }
    },
    close: () => Promise.resolve(),
  };
}

async function builtPackages(): Promise<Embedded["plugins"]> {
  const packages = new Map<string, ReadonlyMap<string, Uint8Array>>();
  for (const { name } of await buildPlugins()) {
    const files = ["plugin.yaml", "plugin.wasm"].map(async (
      file,
    ): Promise<[string, Uint8Array]> => [
      file,
      await Deno.readFile(`${root}build/plugins/${name}/${file}`),
    ]);
    packages.set(name, new Map(await Promise.all(files)));
  }
  return packages;
}
