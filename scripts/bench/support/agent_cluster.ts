import { BenchAgent, type BenchAgentOptions, until } from "./agent.ts";
import { cpuMsOf } from "./process_stats.ts";

/** Real agents on the loopback address of this machine, with one state directory. */
export class AgentCluster {
  readonly agents: BenchAgent[] = [];

  static async start(hosts: number, options: BenchAgentOptions = {}): Promise<AgentCluster> {
    const cluster = new AgentCluster();
    const add = async (number: number, token?: string): Promise<void> => {
      const env = { ...options.env, KHUTULUN_HOST: `h${number}` };
      cluster.agents.push(await BenchAgent.start({ ...options, env, token }));
    };
    await add(1);
    const { client } = cluster.agents[0];
    const body = { ttlMs: 3_600_000, isSingleUse: false };
    const { token } = await client.call("createToken", { body });
    // Concurrent joins can saturate the machine, and gossip then suspects healthy hosts.
    for (let number = 2; number <= hosts; number++) await add(number, token);
    await until("all hosts are alive", async () => {
      const listed = await client.call("hosts", {});
      return listed.filter(({ liveness }) => liveness === "alive").length === hosts;
    }, 1_000);
    return cluster;
  }

  /** The mean CPU time of an agent so far, including the commands that the agent has run. */
  cpuMs(): number {
    return this.agents.reduce((sum, { pid }) => sum + cpuMsOf(pid, true), 0) / this.agents.length;
  }

  /** The first agent has the state directory, so it stops last. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.agents[0].removeAll();
    await Promise.all(this.agents.slice(1).map((agent) => agent.close()));
    await this.agents[0].close();
  }
}
