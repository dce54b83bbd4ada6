/** Several real agents on this machine that share one state directory and communicate over loopback. */
import type { HostView } from "../../../core/api/mod.ts";
import { eventually } from "../eventually.ts";
import { type CommandResult, RealAgent, stateFiles, untilPublished } from "./real_agent.ts";
import { Sandbox } from "./sandbox.ts";

const loopback = ["--address", "127.0.0.1"];

export class RealCluster {
  readonly #agents = new Map<string, RealAgent>();
  readonly #shared = new Sandbox();

  private constructor() {}

  /** Runs `work` with a cluster that the first host has seeded. Prints all logs if `work` fails, and always cleans up. */
  static async with(
    [first, ...others]: readonly string[],
    work: (cluster: RealCluster) => Promise<void>,
  ): Promise<void> {
    const cluster = new RealCluster();
    try {
      await cluster.add(first).start(["--state", cluster.state]);
      for (const host of others) await cluster.join(host);
      await cluster.untilAllAlive();
      await untilPublished(cluster.state);
      await work(cluster);
    } catch (error) {
      for (const agent of cluster.agents) agent.printLog();
      throw error;
    } finally {
      // All hosts stop before any directory is deleted, because workloads may write to another host's directory.
      await Promise.all(cluster.agents.map((agent) => agent.powerOff()));
      await Promise.all([
        ...cluster.agents.map((agent) => agent.close()),
        cluster.#shared.remove(),
      ]);
    }
  }

  get state(): string {
    return `${this.#shared.directory}/state`;
  }

  get agents(): RealAgent[] {
    return [...this.#agents.values()];
  }

  of(host: string): RealAgent {
    return this.#agents.get(host)!;
  }

  /** Creates a host's directory without starting its agent. */
  add(host: string): RealAgent {
    const agent = new RealAgent(host);
    this.#agents.set(host, agent);
    return agent;
  }

  /** Joins a host to the cluster, by default with a new token. */
  async join(host: string, token?: string): Promise<void> {
    const agent = this.#agents.get(host) ?? this.add(host);
    await agent.launch(["join", token ?? await this.token(), ...loopback]);
  }

  /** Runs a `join` that is expected to fail. */
  tryJoin(host: string, token: string, ...args: string[]): Promise<CommandResult> {
    return this.of(host).run(["join", token, ...loopback, ...args]);
  }

  /** Creates a join token on the first host. */
  async token(...args: string[]): Promise<string> {
    return (await this.agents[0].must("cluster", "token", "create", ...args)).trim();
  }

  /** Waits until every agent reports every host as alive. */
  async untilAllAlive(): Promise<void> {
    for (const agent of this.agents) {
      await eventually(async () => {
        const hosts: HostView[] = await agent.ask("host", "list");
        return hosts.filter(({ liveness }) => liveness === "alive").length === this.#agents.size;
      });
    }
  }

  /** Returns the files of the state that a change to a service would touch. */
  stateFiles(): string[] {
    return stateFiles(this.#shared.directory);
  }
}
