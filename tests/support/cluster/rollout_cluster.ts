/** A simulated cluster that runs one process on every host, and counts the operations on shared storage. */
import assert from "node:assert/strict";
import type { JsonObject } from "../../../core/base/mod.ts";
import { type ClusterParts, SimulatedCluster } from "../../../core/sim/cluster/mod.ts";
import { observedFiles } from "../simulation/observed_files.ts";
import { uploadOf } from "../simulation/simulated_host.ts";
import { clusterParts, embedded, refOf } from "./cluster_service.ts";
import { frontRequest, renderRoutes, wideSiteRequest } from "./release_services.ts";

const ref = refOf("everywhere");
const types = (name: string) => [`org.khutulun:1.0::${name}`];

/** Long enough for a rolling update and for the work that follows it, such as saving the mirror. */
const rolloutMs = 40_000;

/** The properties of additional policies, by the policy's type. */
type Policies = Readonly<Record<string, JsonObject>>;

export class RolloutCluster {
  cluster!: SimulatedCluster;
  #hasSite = false;
  onOperation?: (operation: string, path: string, host: string) => void;

  static async start(hosts: number, parts: Partial<ClusterParts> = {}): Promise<RolloutCluster> {
    const self = new RolloutCluster();
    const wrapPorts: ClusterParts["wrapPorts"] = (ports, host) => ({
      ...ports,
      stateFiles: observedFiles(ports.stateFiles, (...call) => self.onOperation?.(...call, host)),
    });
    const options = { seed: 1, hosts, embedded, parts: { ...clusterParts, ...parts, wrapPorts } };
    const { clock, hosts: all } = self.cluster = await SimulatedCluster.formed(options);
    await self.cluster.start(20);
    for (let seconds = 0, at = 0; at < hosts;) {
      const membership = all[at].agentProcess?.agent?.membership;
      if (all.every(({ name }) => membership?.liveness(name) === "alive" && membership.api(name))) {
        at++;
      } else {
        assert(seconds++ < 300, "the hosts did not find each other");
        await clock.advance(1_000);
      }
    }
    // An agent reads all services shortly after its start, and then once an hour.
    await clock.advance(82_000);
    return self;
  }

  /** Like `start`, but three hosts are fronts, and the process has a site. */
  static async startWithSite(
    hosts: number,
    parts: Partial<ClusterParts> = {},
  ): Promise<RolloutCluster> {
    const self = await RolloutCluster.start(hosts, {
      ...parts,
      renderer: { ...clusterParts.renderer!, render: renderRoutes },
    });
    const { clock, hosts: all } = self.cluster;
    await clock.run(
      self.handlers.services.deploy(frontRequest(all.slice(1, 4).map(({ name }) => name))),
    );
    await clock.advance(5_000);
    self.#hasSite = true;
    return self;
  }

  /** The API of the last host, which has no special role in a rollout. */
  get handlers() {
    return this.cluster.hosts.at(-1)!.agentProcess!.agent!.handlers;
  }

  /** Returns the version that each host runs. */
  versions(): (string | undefined)[] {
    return this.cluster.hosts.map(({ machine }) =>
      machine.running().find(({ env }) => env.VERSION)?.env.VERSION
    );
  }

  /** Lets time pass, and returns the largest number of hosts that had no process older than the minimum uptime. */
  async mostUnavailable(durationMs: number): Promise<number> {
    const { clock, hosts } = this.cluster;
    const seenMs = new Map(hosts.map(({ machine }) => [machine.running()[0], -Infinity]));
    let most = 0;
    for (let nowMs = 0; nowMs < durationMs; nowMs += 100) {
      const processes = hosts.map(({ machine }) => machine.running()[0]);
      for (const each of processes) if (!seenMs.has(each)) seenMs.set(each, nowMs);
      const young = processes.filter((each) => !each || nowMs - seenMs.get(each)! < 2_800);
      most = Math.max(most, young.length);
      await clock.advance(100);
    }
    return most;
  }

  /** Requests a version, and returns the new generation. */
  async deploy(version: string, policies: Policies = {}): Promise<number> {
    const upload = uploadOf({ "service.yaml": templateWith(policies) });
    const request = this.#hasSite
      ? wideSiteRequest(ref, version, this.cluster.hosts.length)
      : { ref, template: { upload }, inputs: { version } };
    const { generation, problems } = await this.cluster.clock.run(
      this.handlers.services.deploy(request),
    );
    assert.deepEqual(problems.filter(({ severity }) => severity === "error"), []);
    return generation;
  }

  /** Requests the service's deletion, and returns the new generation. */
  async delete(): Promise<number> {
    return (await this.cluster.clock.run(this.handlers.services.delete(ref, {}))).generation;
  }

  async exists(): Promise<boolean> {
    return (await this.cluster.clock.run(this.handlers.services.list())).length > 0;
  }

  /**
   * Deploys a version, or deletes the service if there is no version, and follows the change like the CLI. Returns the mean number of
   * file operations of a host, including periodic work.
   */
  async countOperations(version: string | undefined): Promise<number> {
    const { clock, hosts } = this.cluster;
    let count = 0;
    this.onOperation = () => count++;
    const endMs = clock.monotonicMs() + rolloutMs;
    const progress = await this.follow(await (version ? this.deploy(version) : this.delete()));
    assert.equal(progress.at(-1)!.kind, "settled");
    await clock.advance(Math.max(0, endMs - clock.monotonicMs()));
    // In a large cluster, a preferred Scattering leaves a few hosts without a replica.
    const running = hosts.flatMap(({ machine }) =>
      machine.running().flatMap(({ env }) => env.VERSION ?? [])
    );
    assert.deepEqual(this.#hasSite ? running : this.versions(), hosts.map(() => version));
    return count / hosts.length;
  }

  follow(generation: number) {
    const { signal } = new AbortController();
    return this.cluster.clock.run(
      Array.fromAsync(this.handlers.services.follow(ref, generation, signal)),
    );
  }

  [Symbol.dispose](): void {
    for (const host of this.cluster.hosts) host.stop();
    assert.deepEqual(this.cluster.findings(), []);
  }
}

function templateWith(policies: Policies): string {
  const properties = { command: ["web"], environment: { VERSION: "${version}" } };
  return JSON.stringify({
    format: 1,
    outputs: {},
    policies: Object.entries({ Placement: { each_host: true }, ...policies })
      .map(([name, properties]) => ({ name, types: types(name), properties, targets: ["web"] })),
    vertexes: [{ id: "web", name: "web", index: 0, count: 1, types: types("Process"), properties }],
  });
}
