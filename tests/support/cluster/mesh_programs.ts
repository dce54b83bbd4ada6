/**
 * Simulates two programs that modify their own service: they propose competing replica counts, and deploy and delete
 * child services.
 */
import { ProblemError } from "../../../core/base/mod.ts";
import type { Agent } from "../../../core/agent/mod.ts";
import type { FakeProcess, SeededRandom } from "../../../core/sim/mod.ts";
import type { SimulatedCluster } from "../../../core/sim/cluster/mod.ts";
import { uploadOf } from "../simulation/simulated_host.ts";
import type { Change } from "./cluster_checkers.ts";
import { refOf, templateOf } from "./cluster_service.ts";
import { children, childTemplate, countMax, rivals } from "./mesh_parts.ts";

/** Interval at which each program polls its view. */
const everyMs = 5_000;

/** The change history and log that simulated programs and users share. */
export interface ChangeLog {
  /** Records a newly requested change. */
  add(change: Pick<Change, "service" | "change" | "by">): Change;
  /** Removes a rejected change. */
  drop(change: Change): void;
  say(line: string): void;
  /** Records an error. Any error other than a `Problem` counts as a bug. */
  fails(what: string, error: unknown): void;
}

export class MeshPrograms {
  isOver = false;
  readonly #cluster: SimulatedCluster;
  readonly #random: SeededRandom;
  readonly #asked: ChangeLog;
  readonly #busy = new WeakSet<FakeProcess>();

  constructor(cluster: SimulatedCluster, random: SeededRandom, asked: ChangeLog) {
    this.#cluster = cluster;
    this.#random = random;
    this.#asked = asked;
  }

  /** Registers the template for child services, and starts the programs. */
  async begin(): Promise<void> {
    const { packages } = this.#cluster.hosts[0].agentProcess!.agent!.handlers;
    const files = uploadOf({ "service.yaml": templateOf(childTemplate, {}) });
    const place = { namespace: "default", name: childTemplate };
    await this.#cluster.clock.run(packages.register("template", files, place));
    this.#goOnLater();
  }

  #goOnLater(): void {
    this.#cluster.clock.schedule(everyMs, () => {
      if (this.isOver) return;
      for (const { isPowered, clock, agentProcess: life, machine } of this.#cluster.hosts) {
        if (!isPowered || clock.isFrozen || !life?.agent) continue;
        for (const process of machine.running()) void this.#act(process, life.agent);
      }
      this.#goOnLater();
    });
  }

  async #act(process: FakeProcess, { mesh }: Agent): Promise<void> {
    const [name] = process.argv;
    const want = rivals.findIndex((each) => each === name) + 2;
    if (want < 2 || this.#busy.has(process)) return;
    const who = { ...refOf(process.env.SERVICE), instance: `${name}-0` };
    const by = `${who.service}/${who.instance}`;
    this.#busy.add(process);
    try {
      if (this.#random.chance(0.1)) await this.#changeChild(mesh, who, by);
      else await this.#scale(mesh, who, by, this.#random.chance(0.1) ? countMax + 3 : want);
    } catch (error) {
      if (!(error instanceof ProblemError)) this.#asked.fails(by, error);
    }
    this.#busy.delete(process);
  }

  async #scale(mesh: Agent["mesh"], who: Who, by: string, want: number): Promise<void> {
    const { inputs: { count } } = await mesh.self(who);
    if (Number(count) === want) return;
    const proposal = { inputs: { count: want }, if: { count }, why: `${want} are enough` };
    await this.#ask(
      { service: who.service, change: { part: { count: want } }, by },
      () => mesh.propose(who, proposal),
    );
  }

  async #changeChild(mesh: Agent["mesh"], who: Who, by: string): Promise<void> {
    const service = this.#random.pick(children);
    const inputs = { version: `c${this.#random.integer(1, 9)}`, count: 1 };
    const isEnd = this.#random.chance(0.3);
    await this.#ask(
      { service, change: isEnd ? "delete" : { whole: inputs }, by },
      () =>
        isEnd
          ? mesh.deleteService(who, service, { why: "the customer has left" })
          : mesh.deployService(who, service, {
            template: childTemplate,
            inputs,
            why: "a customer",
          }),
    );
  }

  async #ask(
    wanted: Parameters<ChangeLog["add"]>[0],
    ask: () => Promise<{ readonly generation: number }>,
  ): Promise<void> {
    const change = this.#asked.add(wanted);
    const name = `#${change.id} ${wanted.service} ${JSON.stringify(wanted.change)}`;
    try {
      const { generation } = await ask();
      change.acknowledged = { generation, changed: true };
      this.#asked.say(`${wanted.by} has proposed ${name}: generation ${generation}`);
    } catch (error) {
      const code = error instanceof ProblemError ? error.problem.code : "";
      // Drop a change that was definitely rejected. After any other error, the change may or may not have been applied.
      if (code.startsWith("MESH_") || code === "TOSCA_VALIDATION") this.#asked.drop(change);
      else this.#asked.fails(`${wanted.by}: ${name}`, error);
    }
  }
}

type Who = Parameters<Agent["mesh"]["self"]>[0];
