import { agentPaths } from "../../../core/api/mod.ts";
import { bootHosts, type Host } from "../../../tests/lab/host.ts";
import { closeLaboratory, labCache, openLaboratory } from "../../../tests/lab/laboratory.ts";
import { ensureRoot } from "../../../tests/lab/root.ts";
import { stage } from "../../../tests/lab/stage.ts";
import { until } from "./agent.ts";
import { BenchClient } from "./client.ts";
import { registerCleanup } from "../runner/cleanup.ts";

const hostCount = 3;
const state = "/mnt/lab/state";
const unit = "khutulun.service";
const { socket } = agentPaths({ mode: "system", uid: 0, home: "/root", env: () => undefined });

/** The polling interval. Each request costs the agent a few milliseconds. */
const apiPollMs = 100;

/** The resource usage of a systemd unit's processes. */
export interface UnitUsage {
  /** The CPU time since the unit started, including exited processes. */
  readonly cpuMs: number;
  readonly residentMB: number;
  /** The proportional set size (PSS): each shared page is divided among the processes that share it. */
  readonly proportionalMB: number;
}

/**
 * A cluster of three lab hosts with real systemd, formed with `seed --install` and `join --install`. The hosts use
 * their network and shared storage directly, without the lab's fault injection.
 */
export class LabCluster {
  /** Removes the hosts and their lab resources. Idempotent. */
  readonly close: () => Promise<void>;
  readonly #hosts = new Map<string, Host>();
  readonly #clients = new Map<string, BenchClient>();
  readonly #joinsMs: number[] = [];

  private constructor(close: () => Promise<void>) {
    this.close = close;
  }

  /** Boots the hosts and joins them into a cluster. Reports progress to `log`. `executable` replaces this checkout's build. */
  static async form(log: (line: string) => void, executable?: string): Promise<LabCluster> {
    const root = await ensureRoot(labCache, log);
    const laboratory = await openLaboratory(labCache);
    const cluster = new LabCluster(registerCleanup(async () => {
      for (const line of await closeLaboratory(laboratory)) log(`left behind: ${line}`);
    }));
    try {
      log(`  three hosts in "${laboratory.folder}"`);
      await stage(laboratory.shared, new Set(["khutulun"]));
      if (executable) await Deno.copyFile(executable, `${laboratory.shared}/khutulun`);
      await bootHosts({ ...laboratory, root }, hostCount, cluster.#hosts);
      await cluster.#join(log);
      return cluster;
    } catch (error) {
      await cluster.close();
      throw error;
    }
  }

  /** The duration of each `join`, until all members knew each other. */
  get joinsMs(): readonly number[] {
    return this.#joinsMs;
  }

  get names(): string[] {
    return [...this.#hosts.keys()];
  }

  client(name: string): BenchClient {
    return this.#clients.get(name)!;
  }

  /** Stops all agents, starts them simultaneously, and returns the time until every agent saw all hosts as alive. */
  async startAgents(): Promise<number> {
    await this.#runOnAll(`systemctl stop ${unit}`);
    const startMs = performance.now();
    await Promise.all([this.#runOnAll(`systemctl start ${unit}`), this.untilAgreed(this.names)]);
    return performance.now() - startMs;
  }

  /** Simulates a power loss: disconnects the host before killing it, so that no connection is closed gracefully. */
  async powerOff(name: string): Promise<void> {
    await this.#hosts.get(name)!.cut();
    await this.#hosts.get(name)!.kill();
  }

  async powerOn(name: string): Promise<void> {
    await this.#hosts.get(name)!.heal();
    await this.#hosts.get(name)!.start();
    await this.#connect(name);
  }

  /** Waits until each of the named hosts lists all the named hosts as alive. */
  async untilAgreed(names: readonly string[]): Promise<void> {
    await Promise.all(
      names.map((name) =>
        until(`${name} lists ${names.join(", ")} as alive`, async () => {
          const alive = await this.listed(name, "alive");
          return names.every((each) => alive.includes(each));
        }, apiPollMs)
      ),
    );
  }

  /**
   * Returns the hosts that `host list` on `name` shows with the given liveness, or an empty list if the agent is
   * unreachable.
   */
  async listed(name: string, liveness: "alive" | "dead"): Promise<string[]> {
    try {
      const hosts = await this.client(name).client.call("hosts", {});
      return hosts.filter((each) => each.liveness === liveness).map((each) => each.name);
    } catch {
      return [];
    }
  }

  /** Counts a service's running processes per host, from the cgroups of their units. */
  async running(service: string): Promise<ReadonlyMap<string, number>> {
    const counts = new Map<string, number>();
    for (const [name, host] of this.#hosts) {
      counts.set(name, (await host.runningUnits(`khutulun.${service}.`)).length);
    }
    return counts;
  }

  /** Returns the resource usage of each host's agent, including the agent's child processes. */
  async agentUsage(): Promise<UnitUsage[]> {
    return await Promise.all(
      [...this.#hosts.values()].map((host) => usageOf(host.unitGroup(unit))),
    );
  }

  async #join(log: (line: string) => void): Promise<void> {
    await Deno.mkdir(await this.#hosts.get("h1")!.pathOnMachine(state));
    // Unpack the executable first, so that unpacking is not part of the measurement.
    await this.#runOnAll("install /mnt/lab/khutulun /usr/local/bin/ && khutulun version");
    await this.#run("h1", `khutulun seed --install --name lab --state ${state}`);
    await this.#connect("h1");
    await this.#run("h1", "khutulun cluster token create > /mnt/lab/token");
    for (const name of this.names.slice(1)) {
      const startMs = performance.now();
      await this.#run(name, `khutulun join @/mnt/lab/token --install --state ${state}`);
      await this.#connect(name);
      await this.untilAgreed(this.names.slice(0, this.names.indexOf(name) + 1));
      this.#joinsMs.push(performance.now() - startMs);
    }
    log(`  joined in ${this.#joinsMs.map((each) => `${(each / 1_000).toFixed(1)} s`).join(", ")}`);
  }

  async #connect(name: string): Promise<void> {
    this.#clients.get(name)?.client.close();
    this.#clients.set(name, new BenchClient(await this.#hosts.get(name)!.pathOnMachine(socket)));
  }

  async #runOnAll(line: string): Promise<void> {
    await Promise.all(this.names.map((name) => this.#run(name, line)));
  }

  async #run(name: string, line: string): Promise<void> {
    const { exit, stderr } = await this.#hosts.get(name)!.exec(["sh", "-c", line]);
    if (exit === 0) return;
    throw new Error(
      `${name}: "${line}" failed (${
        exit === undefined ? "timed out" : `exit code ${exit}`
      }): ${stderr.trim()}`,
    );
  }
}

async function usageOf(group: string): Promise<UnitUsage> {
  const cpuUs = numberAfter("usage_usec", await Deno.readTextFile(`${group}/cpu.stat`));
  const pids = (await Deno.readTextFile(`${group}/cgroup.procs`)).split("\n").filter(Boolean);
  const maps = await Promise.all(pids.map((pid) => Deno.readTextFile(`/proc/${pid}/smaps_rollup`)));
  const sumMB = (field: string) =>
    maps.reduce((sum, text) => sum + numberAfter(field, text), 0) * 1_024 / 1e6;
  return { cpuMs: cpuUs / 1_000, residentMB: sumMB("Rss:"), proportionalMB: sumMB("Pss:") };
}

function numberAfter(field: string, text: string): number {
  return Number(new RegExp(`^${field}\\s+(\\d+)`, "m").exec(text)?.[1]);
}
