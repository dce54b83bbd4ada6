/**
 * Three services that depend on each other: a database, an application whose health check needs the database, and a proxy in front of
 * the application. The input `version` of the database and of the application is the password.
 */
import { ProblemError } from "../../../core/base/mod.ts";
import type { FakeProcess, SeededRandom } from "../../../core/sim/mod.ts";
import type { SimulatedCluster } from "../../../core/sim/cluster/mod.ts";
import { fullDeployRequest, type ServiceInputs, type ServiceParts } from "./cluster_service.ts";
import { DrainChecker } from "./mesh_checkers.ts";
import type { ChangeLog } from "./mesh_programs.ts";
import type { StateWitness } from "./state_witness.ts";

const parts = {
  db: {},
  app: { isBackend: true },
  front: { proxyOf: "app" },
} satisfies Record<string, ServiceParts>;

type Service = keyof typeof parts;

/** Long enough for a health check, and for the flap damping of the proxy's file. */
const noticeMs = 15_000;

/** A replica that has flapped returns to the proxy's file only after a minute. */
const flappedMs = 75_000;

/** How often a change is repeated, once a second, if the host has not noticed yet that the faults have stopped. */
const attemptsMax = 15;

export interface DeployLog extends ChangeLog {
  /** Delays the fault-free phase until the result is disposed, or until the host's agent ends. */
  trackPending(
    change: ReturnType<ChangeLog["add"]>,
    host: { readonly agentProcess?: unknown },
  ): Disposable;
}

export class DependentServices {
  readonly #cluster: SimulatedCluster;
  readonly #witness: StateWitness;
  readonly #random: SeededRandom;
  readonly #asked: DeployLog;
  readonly #copies: DrainChecker;
  #password = 1;
  #isOver = false;
  /** A wrong password is a fault too, so the database accepts any password while the cluster recovers. */
  #checksPassword = true;

  constructor(
    cluster: SimulatedCluster,
    { witness, random, asked }: {
      readonly witness: StateWitness;
      readonly random: SeededRandom;
      readonly asked: DeployLog;
    },
  ) {
    this.#cluster = cluster;
    this.#witness = witness;
    this.#random = random;
    this.#asked = asked;
    this.#copies = new DrainChecker(cluster, witness);
  }

  get findings(): readonly string[] {
    return this.#copies.findings;
  }

  /** The health check of the application: a database runs, and accepts the replica's password. */
  isHealthy({ env }: FakeProcess): boolean {
    return env.SERVICE !== "app" ||
      this.#webServers("db").some(({ process }) =>
        !this.#checksPassword || process.env.VERSION === env.VERSION
      );
  }

  async begin(): Promise<void> {
    const inputs = { version: this.#version, count: 1 };
    await this.#cluster.clock.run(Promise.all([
      this.#deploy("front", inputs),
      this.#deploy("db", inputs),
      this.#deploy("app", { ...inputs, count: 3 }),
    ]));
    this.#changeLater();
  }

  /** Stops making changes. */
  end(): void {
    this.#isOver = true;
    this.#checksPassword = false;
  }

  /** The fault-free phase: scales the application, then changes the password in place. One deploy must repair all replicas. */
  async changeWithoutFaults(settle: () => Promise<unknown>): Promise<void> {
    const { clock } = this.#cluster;
    const change = async (service: Service, count: number) => {
      const inputs = { version: this.#version, count };
      const isAccepted = await clock.run(this.#deploy(service, inputs, attemptsMax));
      await settle();
      await clock.advance(service === "db" ? noticeMs : flappedMs);
      const wish = this.#witness.current(service)?.asked.at(-1)?.wish;
      if (isAccepted && (wish?.version !== inputs.version || wish.count !== count)) {
        throw new Error(`${service} was rolled back to ${JSON.stringify(wish)} without a fault`);
      }
      this.#checkProxy();
      return isAccepted;
    };
    await clock.advance(flappedMs);
    this.#copies.isCalm = true;
    this.#checkProxy();
    await change("app", 3);
    await change("app", 2);
    this.#password++;
    this.#checksPassword = true;
    if (await change("db", 1)) await change("app", 2);
  }

  /** The proxy's file lists exactly the replicas that run and are healthy. */
  #checkProxy(): void {
    const healthy = this.#webServers("app").filter(({ process }) => this.isHealthy(process))
      .map(({ host, process }) => `${process.unit!.split(".").at(-1)} ${host}`).sort();
    for (const [{ unit }, lines] of this.#copies.clientsOf("app")) {
      const listed = lines.filter((line) => !line.endsWith(" perhaps")).sort();
      if (listed.join() !== healthy.join()) {
        throw new Error(`${unit} uses [${listed}], but the healthy replicas are [${healthy}]`);
      }
    }
  }

  /** Changes the password of the database and of the application, in either order, with a pause in between. */
  #changeLater(): void {
    const { clock } = this.#cluster;
    const random = this.#random;
    clock.schedule(random.integer(30_000, 150_000), () => {
      if (this.#isOver) return;
      this.#password++;
      const version = this.#version;
      const changes = [
        () => this.#deploy("db", { version, count: 1 }),
        () => this.#deploy("app", { version, count: random.integer(1, 3) }),
      ];
      if (random.chance(0.3)) changes.reverse();
      void changes[0]();
      clock.schedule(random.integer(0, 25_000), () => void (this.#isOver || changes[1]()));
      this.#changeLater();
    });
  }

  /** Returns whether the change was accepted. */
  async #deploy(service: Service, inputs: ServiceInputs, attempts = 1): Promise<boolean> {
    const able = this.#cluster.hosts.filter(({ agentProcess: life }) => life?.agent);
    if (able.length === 0) return false;
    const host = this.#random.pick(able);
    const change = this.#asked.add({ service, change: { whole: inputs } });
    const name = `#${change.id} ${service} ${JSON.stringify(inputs)} on ${host.name}`;
    using _pending = this.#asked.trackPending(change, host);
    try {
      const request = fullDeployRequest(service, inputs, parts[service]);
      const { generation, changed, problems } = await host.agentProcess!.agent!.handlers.services
        .deploy(
          request,
        );
      const refused = problems.find(({ severity }) => severity === "error");
      if (!refused) change.acknowledged = { generation, changed };
      this.#asked.say(
        `${name} is ${refused ? `refused: ${refused.what}` : `generation ${generation}`}`,
      );
      return !refused;
    } catch (error) {
      this.#asked.fails(name, error);
      const isIsolated = error instanceof ProblemError && error.problem.code === "AGENT_ISOLATED";
      if (!isIsolated || attempts <= 1) return false;
      await this.#cluster.clock.sleep(1_000);
      return await this.#deploy(service, inputs, attempts - 1);
    }
  }

  get #version(): string {
    return `p${this.#password}`;
  }

  #webServers(service: Service): { readonly host: string; readonly process: FakeProcess }[] {
    return this.#cluster.hosts.filter(({ isPowered, clock }) => isPowered && !clock.isFrozen)
      .flatMap(({ name: host, machine }) =>
        machine.running().filter(({ argv, env }) => argv[0] === "web" && env.SERVICE === service)
          .map((process) => ({ host, process }))
      );
  }
}
