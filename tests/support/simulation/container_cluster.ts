/** A simulated cluster with podman and the built-in plugins, which runs one container node. */
import assert from "node:assert/strict";
import type { ApiHandlers, Progress } from "../../../core/agent/mod.ts";
import type { JsonObject } from "../../../core/base/mod.ts";
import { FakePodman } from "../plugins/fake_podman.ts";
import { IncludedPluginsHost } from "./included_plugins_host.ts";
import type { TestCluster } from "./test_cluster.ts";
import { hostControl, uploadOf } from "./simulated_host.ts";
import { follow, helloRef as ref } from "./simulated_service.ts";

const type = (name: string) => `org.khutulun:1.0::${name}`;
const imagesDirectory = "/namespaces/default/service/hello/images";

export interface WebOptions {
  readonly replicas?: number;
  readonly properties?: JsonObject;
  /** The text of a Containerfile, if the image is built. */
  readonly source?: string;
  /** Adds the node `worker`, with the same image. */
  readonly hasWorker?: boolean;
}

export class ContainerCluster {
  /** The free space that hosts see in shared storage. */
  freeBytes = 2 ** 40;
  readonly #podmans = new Map<string, FakePodman>();

  constructor(readonly cluster: TestCluster) {}

  /** Runs `work` on a cluster that has one host for each of the architectures. */
  static with(
    architectures: readonly string[],
    work: (hosts: ContainerCluster) => Promise<void>,
  ): Promise<void> {
    return IncludedPluginsHost.withCluster(async (cluster) => {
      const hosts = new ContainerCluster(cluster);
      for (const each of architectures) await hosts.add(each);
      await hosts.pass(3_000);
      await work(hosts);
    });
  }

  async add(architecture: string, facts: Record<string, string> = {}): Promise<void> {
    const { cluster } = this;
    const { createHost } = cluster;
    cluster.surroundingsOf = (name) => {
      const podman = new FakePodman("5.4.2");
      podman.shared = cluster.shared;
      podman.imageFetchMs = 4_000;
      // No two builds are equal, but a host's layer cache keeps the base layer.
      podman.build = (tag) => `base of ${name}+${tag} build ${this.count(/^podman build/)}`;
      this.#podmans.set(name, podman);
      return {
        hostControl,
        commands: { ...podman.commands, df: () => ({ stdout: `Avail\n${this.freeBytes}\n` }) },
      };
    };
    cluster.createHost = (...parts) => {
      const host = createHost(...parts);
      host.options = { ...host.options, facts: { architecture, ...facts } };
      const generators = "/usr/lib/systemd/system-generators";
      host.machine.disk.makeDirectory(generators, 0o755, true);
      host.machine.disk.writeNew(`${generators}/podman-system-generator`, new Uint8Array(), 0o755);
      return host;
    };
    await cluster.add();
    cluster.createHost = createHost;
  }

  podman(host: string): FakePodman {
    return this.#podmans.get(host)!;
  }

  /** Calls the API of the last host whose agent runs. */
  call<T>(work: (handlers: ApiHandlers) => Promise<T>): Promise<T> {
    const { life } = this.cluster.hosts.findLast((each) => each.life)!;
    return this.cluster.clock.run(work(life!.agent.handlers));
  }

  async pass(durationMs: number): Promise<void> {
    await this.cluster.clock.run(this.cluster.clock.sleep(durationMs));
  }

  async until(what: string, isDone: () => boolean, withinMs = 90_000): Promise<void> {
    for (let waitedMs = 0; !isDone(); waitedMs += 500) {
      assert(waitedMs < withinMs, what);
      await this.pass(500);
    }
  }

  /** Requests a deploy, and returns its generation. */
  async request({ replicas = 1, properties = {}, source, hasWorker }: WebOptions): Promise<number> {
    const artifacts = source === undefined
      ? {}
      : { containerfile: { types: [type("File")], file: "Containerfile" } };
    const vertexes = Array.from({ length: replicas }, (_, index) => ({
      id: replicas === 1 ? "web" : `web.${index}`,
      name: "web",
      index,
      count: replicas,
      types: [type("Container"), type("Workload")],
      properties,
      artifacts,
    }));
    if (hasWorker) vertexes.push({ ...vertexes[0], id: "worker", name: "worker", count: 1 });
    const policies = [{
      name: "apart",
      types: [type("Scattering")],
      properties: {},
      targets: ["web"],
    }];
    const graph = JSON.stringify({ format: 1, policies, outputs: {}, vertexes });
    const upload = uploadOf({ "service.yaml": graph, ...(source && { Containerfile: source }) });
    const answer = await this.call(({ services }) =>
      services.deploy({ ref, template: { upload } })
    );
    assert.deepEqual(answer.problems.filter(({ severity }) => severity === "error"), []);
    return answer.generation;
  }

  follow(generation: number): Promise<Progress | undefined> {
    return this.call((handlers) => follow(handlers, generation));
  }

  async settle(generation: number): Promise<void> {
    const end = await this.follow(generation);
    assert.equal(end?.kind, "settled", JSON.stringify(end));
  }

  async deploy(options: WebOptions): Promise<void> {
    await this.settle(await this.request(options));
  }

  async why(subject = "hello"): Promise<string> {
    return (await this.call((handlers) => handlers.why(subject, "default"))).lines.join("\n");
  }

  /** Returns the content of the image in each container unit of a host that has running processes, by host. */
  running(): Record<string, string> {
    return Object.fromEntries(this.cluster.hosts.flatMap(({ name, host }) => {
      if (host.machine.running().length === 0) return [];
      return Object.values(host.machine.disk.texts("/etc/containers/systemd")).map((text) => {
        const image = /^Image=(.*)$/m.exec(text)![1];
        return [name, this.podman(name).contents.get(image) ?? image];
      });
    }));
  }

  /** Returns the names of the hosts that have run a matching podman command. */
  hostsThatRan(pattern: RegExp): string[] {
    return [...this.#podmans].filter(([, { lines }]) => lines.some((line) => pattern.test(line)))
      .map(([name]) => name);
  }

  count(pattern: RegExp): number {
    return [...this.#podmans.values()].flatMap(({ lines }) => lines).filter((line) =>
      pattern.test(line)
    ).length;
  }

  /** Returns the paths of the image directories on the shared disk. */
  directories(): string[] {
    const { shared } = this.cluster;
    return (shared.find(imagesDirectory) ? shared.list(imagesDirectory) : [])
      .filter((name) => name.startsWith("image-")).map((name) => `${imagesDirectory}/${name}`);
  }

  /** Waits until the store has this number of complete images and no other directory. */
  async untilStored(count: number): Promise<void> {
    const isComplete = (path: string) => this.cluster.shared.find(`${path}/manifest`) !== undefined;
    await this.until(
      `${count} images are stored`,
      () => this.directories().length === count && this.directories().every(isComplete),
      400_000,
    );
    await this.pass(1_000);
  }
}
