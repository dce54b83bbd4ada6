/** A simulated cluster with the real CLI, agents and plugins, in virtual time. */
import type { HostTrust } from "../../../core/agent/features/security/trust/host_trust.ts";
import { toscaLanguage } from "../../../core/agent/mod.ts";
import type { Connection } from "../../../core/api/mod.ts";
import { readEmbedded } from "../../../core/platform/embedded/mod.ts";
import { MemoryDisk } from "../../../core/sim/mod.ts";
import { holdDuringCrypto } from "../../support/cli/compose_host.ts";
import { runInMemory } from "../../support/cli/fake_environment.ts";
import { serveInMemory } from "../../support/fake_agent.ts";
import { inlineRuntime } from "../../support/plugins/inline_runtime.ts";
import { replayingRuntime } from "../../support/plugins/replaying_runtime.ts";
import { IncludedPluginsHost } from "../../support/simulation/included_plugins_host.ts";
import type { SimulatedHost } from "../../support/simulation/simulated_host.ts";
import type { TestCluster } from "../../support/simulation/test_cluster.ts";
import { hosts as hostNames } from "../cases/queries.ts";
import { backupFolder } from "../cases/values.ts";
import { serviceName } from "../project/names.ts";
import { markFolders } from "../project/scripts.ts";
import { sharedStorage } from "../world.ts";
import type {
  BuildEvent,
  BuiltFolder,
  CommandOutput,
  Existing,
  Files,
  LostRequest,
  Observation,
  Resource,
  ScriptRun,
  SiteAnswer,
  WitnessRecord,
  World,
} from "../world.ts";
import { namesIn, readText, writeText } from "./disk.ts";
import { archiveOf, borgCommand } from "./file_commands.ts";
import { FolderBuilder } from "./folder_builder.ts";
import { frontFiles, requestAddresses, requestSite } from "./front.ts";
import { hostCommands } from "./host_commands.ts";
import { unitFolder } from "./launch.ts";
import { type NetworkHost, WitnessNetwork } from "./network.ts";
import { SimPacketPaths } from "./packet_path.ts";
import { HostPrograms } from "./programs.ts";
import { resourcesOn } from "./resources.ts";
import { createTrust, equip, renderer, showBoot } from "./sim_host.ts";
import { withVirtualTimers } from "./virtual_timers.ts";

const requestIntervalMs = 100;
const commandMsMax = 420_000;
const bootMs = 10_000;

interface WorldHost extends NetworkHost {
  readonly name: string;
  readonly host: SimulatedHost;
  readonly builder: FolderBuilder;
}

/** The facts in which hosts differ from a lab host, by host name. */
export type HostFacts = Readonly<Record<string, Readonly<Record<string, string>>>>;

const runtime = replayingRuntime(inlineRuntime());

let embedded: ReturnType<typeof readEmbedded> | undefined;

export class SimWorld implements World {
  readonly front = { template: "front/service.yaml", files: frontFiles, address: "192.0.2.10" };
  readonly isReleased = false;
  readonly quietMs = 6_000;
  readonly prepared = new Set<string>();
  readonly #hosts: WorldHost[] = [];
  readonly #network = new WitnessNetwork(this.#hosts);
  /** The disk with backups and shared marks. */
  readonly #nas = new MemoryDisk();
  #files: Files = {};
  #tokens = 0;
  #boots = 1;

  readonly packetPaths: SimPacketPaths;

  private constructor(readonly cluster: TestCluster) {
    this.packetPaths = new SimPacketPaths(cluster.clock, this.#network);
  }

  /** Runs `work` on a new cluster. */
  static async with<T>(
    work: (world: SimWorld) => Promise<T>,
    facts: HostFacts = {},
    ipv6Hosts: readonly string[] = [],
  ): Promise<T> {
    const { profiles } = await (embedded ??= readEmbedded(new URL("../../../", import.meta.url)));
    let result: T | undefined;
    await IncludedPluginsHost.withCluster(async (cluster) => {
      Object.assign(cluster, { names: hostNames, language: toscaLanguage(), profiles, ipv6Hosts });
      const restoreCrypto = await holdDuringCrypto(cluster.clock);
      try {
        const world = new SimWorld(cluster);
        await world.#start(facts);
        result = await work(world);
      } finally {
        restoreCrypto();
      }
    });
    return result!;
  }

  async #start(facts: HostFacts): Promise<void> {
    const { cluster } = this;
    const borg = borgCommand(cluster.clock);
    this.#nas.makeDirectory(backupFolder, 0o755, true);
    let first: HostTrust | undefined;
    cluster.beforeFirstBoot = async ({ name, address, host }) => {
      const programs = new HostPrograms(host.machine, {
        name,
        disk: host.machine.disk,
        nowMs: () => this.nowMs(),
        newToken: () => `token-${++this.#tokens}`,
        request: ({ launch }, endpoint, login) =>
          this.#network.request(entry, endpoint, launch.namespace, login),
      });
      const builder = new FolderBuilder(programs, cluster.shared);
      const entry: WorldHost = { name, address, host, programs, builder };
      this.#hosts.push(entry);
      Object.assign(programs.podman, { shared: cluster.shared, imageFetchMs: 1_000 });
      for (const version of [0, 1]) programs.podman.images.add(`localhost/witness:${version}`);
      const probe = (endpoint: string): Promise<{ ok: boolean; detail: string }> => {
        const detail = this.#network.request(entry, endpoint);
        return Promise.resolve({ ok: !detail.startsWith("!"), detail });
      };
      const answers = (container: string, port: string): boolean =>
        programs.witnesses().some(({ launch, sockets }) =>
          launch.container === container && sockets.includes(`tcp/${port}`)
        );
      host.surroundings = {
        ...host.surroundings,
        renderer,
        packetPath: this.packetPaths.of(entry),
        commands: hostCommands({ programs, nas: this.#nas, borg, builder, answers }),
        probes: {
          tcp: (to, port) => probe(`${to}:${port}`),
          http: (url) => probe(new URL(url).host),
        },
      };
      Object.assign(host, { runtime });
      equip(host, facts[name]);
      const trust = await createTrust(host, first);
      first ??= trust;
      Object.assign(host.options, { trust });
    };
    for (const _ of hostNames) await cluster.add();
    await this.sleep(3_000);
  }

  nowMs(): number {
    return this.cluster.clock.monotonicMs();
  }

  async sleep(durationMs: number): Promise<void> {
    await this.cluster.clock.run(this.cluster.clock.sleep(durationMs));
  }

  async writeFolder(folder: string, files: Files): Promise<void> {
    const entries = Object.entries(this.#files).filter(([path]) => !path.startsWith(`${folder}/`));
    for (const [path, text] of Object.entries(files)) {
      entries.push([`${folder}/${path}`, path.endsWith(".tar") ? await archiveOf(text) : text]);
    }
    this.#files = Object.fromEntries(entries);
  }

  async khutulun(args: readonly string[]): Promise<CommandOutput> {
    const { clock } = this.cluster;
    const served = serveInMemory(this.cluster.agent(hostNames[0]).handlers);
    // The command loads its modules in real time before its first request.
    const release = clock.hold();
    const connection: Connection = {
      ...served,
      fetch(address, init) {
        release();
        return served.fetch(address, init);
      },
    };
    // Some commands have no timeout.
    let cancel: (() => void) | undefined;
    const interrupt = (press: () => void): void =>
      void (cancel ??= clock.schedule(commandMsMax, press));
    const running = withVirtualTimers(
      clock,
      () => runInMemory(args, { files: this.#files, connection, interrupt }),
    );
    return await clock.run(running.finally(release)).finally(() => cancel?.());
  }

  startExisting({ kind, name, role, hosts }: Existing): Promise<void> {
    for (
      const { programs, host: { machine } } of this.#hosts.filter((each) =>
        hosts.includes(each.name)
      )
    ) {
      if (kind === "container") {
        programs.startContainer(name);
        continue;
      }
      const text =
        `[Service]\nExecStart=/usr/local/bin/witness ${role} 0\n[Install]\nWantedBy=multi-user.target\n`;
      writeText(machine.disk, `${unitFolder}/${name}`, text);
      machine.systemd!.run(["systemctl", "enable", "--now", name]);
    }
    return Promise.resolve();
  }

  builderOf(name: string): FolderBuilder {
    return this.#hostNamed(name).builder;
  }

  podmanOf(name: string): HostPrograms["podman"] {
    return this.#hostNamed(name).programs.podman;
  }

  #hostNamed(name: string): WorldHost {
    return this.#hosts.find((each) => each.name === name)!;
  }

  async reboot(name: string, how: "reboot" | "power-cut"): Promise<void> {
    await this.powerOff(name, how);
    await this.sleep(bootMs);
    await this.boot(name);
  }

  async powerOff(name: string, how: "reboot" | "power-cut"): Promise<void> {
    const { cluster } = this;
    const { host, programs, builder } = this.#hostNamed(name);
    if (how === "reboot") {
      await cluster.stopAgent(name);
      host.machine.disk.syncAll();
    } else await cluster.killAgent(name);
    builder.powerLoss();
    host.machine.powerLoss();
    programs.tables.clear();
  }

  async boot(name: string): Promise<void> {
    showBoot(this.#hostNamed(name).host, ++this.#boots);
    await this.cluster.boot(name);
    await this.sleep(1_000);
  }

  overwriteData(): Promise<void> {
    for (const { programs } of this.#hosts) {
      programs.witnesses().forEach((each) => each.writeTokens(true));
    }
    return Promise.resolve();
  }

  observe(): Promise<Observation> {
    const marksIn = (host: string, disk: MemoryDisk, folder: string): Observation["marks"] =>
      namesIn(disk, folder).map((name) => ({
        host,
        name,
        text: readText(disk, `${folder}/${name}`)!,
      }));
    return Promise.resolve({
      programs: this.#records(),
      jobs: this.#hosts.flatMap(({ programs }) => programs.jobs),
      marks: [
        ...marksIn(sharedStorage, this.#nas, markFolders.shared),
        ...this.#hosts.flatMap(({ name, host }) =>
          [markFolders.local, markFolders.volatile].flatMap((folder) =>
            marksIn(name, host.machine.disk, folder)
          )
        ),
      ],
    });
  }

  witnesses(): Promise<readonly WitnessRecord[]> {
    return Promise.resolve(this.#records());
  }

  #records(): WitnessRecord[] {
    return this.#hosts.flatMap(({ programs }) => programs.witnesses().map((each) => each.record()));
  }

  /** Returns each version of the failures document that has a fault of the packet path. */
  pathFaults(): string[] {
    return Object.entries(this.cluster.shared.texts("/"))
      .filter(([path, text]) => path.includes("/upkeep/failures") && /\bkind: "?path\b/.test(text))
      .map(([, text]) => text);
  }

  resources(): Promise<readonly Resource[]> {
    return Promise.resolve(
      this.#hosts.flatMap(({ name, programs }) => resourcesOn(name, programs)),
    );
  }

  buildEvents(): Promise<readonly BuildEvent[]> {
    return Promise.resolve(this.#hosts.flatMap(({ programs }) => programs.buildEvents));
  }

  scriptRuns(): readonly ScriptRun[] {
    return this.#hosts.flatMap(({ programs }) => programs.scriptRuns)
      .sort((a, b) => a.atMs - b.atMs);
  }

  builtFolders(): Promise<readonly BuiltFolder[]> {
    const { shared } = this.cluster;
    const onHosts = this.#hosts.flatMap(({ name: host, host: { machine: { disk }, options } }) =>
      namesIn(disk, options.paths.data).filter((each) => /^builds\./.test(each))
        .flatMap((each) => namesIn(disk, `${options.paths.data}/${each}/releases`))
        .filter((name) => !name.endsWith(".done")).map((name) => ({ host, name }))
    );
    const stored = namesIn(shared, "/namespaces").flatMap((namespace) => {
      const images = `/namespaces/${namespace}/service/${serviceName}/images`;
      return namesIn(shared, images).filter((name) =>
        shared.find(`${images}/${name}`)?.kind === "directory" &&
        shared.find(`${images}/${name}/changes`)
      )
        .map((name) => ({ host: sharedStorage, name }));
    });
    return Promise.resolve([...onHosts, ...stored]);
  }

  request(site: string): Promise<string> {
    return Promise.resolve(requestSite(this.#network, site));
  }

  requestAll(addresses: readonly string[]): Promise<Record<string, SiteAnswer> | undefined> {
    return Promise.resolve(requestAddresses(this.#network, addresses));
  }

  async underLoad(
    sites: readonly string[],
    work: () => Promise<void>,
  ): Promise<readonly LostRequest[]> {
    const lost: LostRequest[] = [];
    const sinceMs = this.nowMs();
    const send = (): void => {
      const failures = [
        ...this.#hosts.flatMap(({ programs }) =>
          programs.witnesses().flatMap((each) => each.lostRequests())
        ),
        ...sites.map((to) => ({ from: "client", to, why: requestSite(this.#network, to) })).filter((
          { why },
        ) => why.startsWith("!")),
      ];
      lost.push(
        ...failures.map((each) => ({
          ...each,
          why: `${each.why}, after ${this.nowMs() - sinceMs} ms`,
        })),
      );
      cancel = this.cluster.clock.schedule(requestIntervalMs, send);
    };
    let cancel = this.cluster.clock.schedule(requestIntervalMs, send);
    await work().finally(() => cancel());
    return lost;
  }

  /** Each case has a new cluster. */
  reset(): Promise<void> {
    return Promise.resolve();
  }
}
