/** A fault-free cluster with one self-modifying service and its checkers, for focused tests. */
import type { Agent } from "../../../core/agent/mod.ts";
import { SeededRandom } from "../../../core/sim/mod.ts";
import { type ClusterParts, SimulatedCluster } from "../../../core/sim/cluster/mod.ts";
import type { Change } from "./cluster_checkers.ts";
import { clusterParts, embedded, fullDeployRequest, refOf } from "./cluster_service.ts";
import { MeshPrograms } from "./mesh_programs.ts";
import { DrainChecker } from "./mesh_checkers.ts";
import { ScriptChecker } from "./script_checker.ts";
import { StateWitness } from "./state_witness.ts";

export class MeshedCluster {
  readonly service = "alpha";
  readonly witness: StateWitness;
  readonly copies: DrainChecker;
  readonly changes: Change[] = [];

  private constructor(readonly cluster: SimulatedCluster, readonly scripts: ScriptChecker) {
    this.witness = new StateWitness(cluster.shared, () => cluster.clock.monotonicMs());
    this.copies = new DrainChecker(cluster, this.witness);
    this.copies.isCalm = true;
    scripts.watch(cluster);
  }

  /** Starts the hosts (five by default) and deploys the service with `count` replicas. */
  static async started(
    count: number,
    parts: Partial<ClusterParts> = {},
    hosts = 5,
  ): Promise<MeshedCluster> {
    const scripts = new ScriptChecker();
    const commands = { ...clusterParts.commands, ...scripts.commands };
    const all = { ...clusterParts, commands, ...parts };
    const cluster = await SimulatedCluster.formed({ seed: 1, hosts, parts: all, embedded });
    const meshed = new MeshedCluster(cluster, scripts);
    await cluster.start();
    await cluster.clock.advance(5_000);
    const inputs = { version: "v1", count };
    meshed.note({ service: meshed.service, change: { whole: inputs } });
    const request = fullDeployRequest(meshed.service, inputs, { isMeshed: true });
    await meshed.ask(({ handlers }) => handlers.services.deploy(request));
    await cluster.clock.advance(30_000);
    return meshed;
  }

  /** Sends a request to the first running agent. */
  ask<T>(question: (agent: Agent) => Promise<T>): Promise<T> {
    const { agent } = this.cluster.hosts.find(({ agentProcess: life }) => life?.agent)!
      .agentProcess!;
    return this.cluster.clock.run(question(agent!));
  }

  note(change: Pick<Change, "service" | "change" | "by">): Change {
    const askedMs = this.cluster.clock.monotonicMs();
    const noted: Change = { ...change, id: this.changes.length + 1, askedMs };
    this.changes.push(noted);
    return noted;
  }

  async scale(count: number): Promise<void> {
    const request = { ref: refOf(this.service), inputs: { count } };
    await this.ask(({ handlers }) => handlers.services.deploy(request));
  }

  /** Runs the service's competing programs for `forMs`. */
  async letPropose(forMs: number): Promise<void> {
    const programs = new MeshPrograms(this.cluster, new SeededRandom(1), {
      add: (change) => this.note(change),
      drop: () => {},
      say: () => {},
      fails: () => {},
    });
    await programs.begin();
    await this.cluster.clock.advance(forMs);
    programs.isOver = true;
  }

  /** The host that an instance runs on. */
  hostOf(instance: string) {
    const unit = `khutulun.${this.service}.${instance}`;
    return this.cluster.hosts.find(({ machine }) =>
      machine.running().some((each) => each.unit === unit)
    );
  }
}
