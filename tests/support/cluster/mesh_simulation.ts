/**
 * The part of a simulation run that exercises a self-modifying service, with connections, scripts, jobs and child
 * services.
 */
import type { ApiHandlers, DeployAnswer } from "../../../core/agent/mod.ts";
import { ProblemError } from "../../../core/base/mod.ts";
import type { SeededRandom } from "../../../core/sim/mod.ts";
import type { SimulatedCluster } from "../../../core/sim/cluster/mod.ts";
import type { Change } from "./cluster_checkers.ts";
import { refOf, type ServiceInputs } from "./cluster_service.ts";
import { childFindings, DrainChecker, proposalFindings, viewFindings } from "./mesh_checkers.ts";
import { type ChangeLog, MeshPrograms } from "./mesh_programs.ts";
import { isSetUp } from "./mesh_parts.ts";
import type { ScriptChecker } from "./script_checker.ts";
import type { StateWitness } from "./state_witness.ts";

/** The runs that users start manually: a workflow, or one operation on every replica. */
const runs = ["all", "admin.save"] as const;

/** Interval for checking the clients' views in the fault-free phase. */
const pollIntervalMs = 1_000;

/**
 * Time limit for a host to detect that shared storage is reachable again: one attempt's deadline plus the retry delay.
 */
const isolatedSecondsMax = 15;

export class MeshSimulation {
  readonly #cluster: SimulatedCluster;
  readonly #witness: StateWitness;
  readonly #asked: ChangeLog;
  readonly #programs: MeshPrograms;
  readonly #copies: DrainChecker;
  readonly #scripts: ScriptChecker;
  readonly #random: SeededRandom;

  constructor(
    readonly service: string,
    cluster: SimulatedCluster,
    { witness, random, asked, scripts }: {
      readonly witness: StateWitness;
      readonly random: SeededRandom;
      readonly asked: ChangeLog;
      readonly scripts: ScriptChecker;
    },
  ) {
    this.#cluster = cluster;
    this.#witness = witness;
    this.#random = random;
    this.#asked = asked;
    this.#scripts = scripts;
    this.#programs = new MeshPrograms(cluster, random, asked);
    this.#copies = new DrainChecker(cluster, witness);
    scripts.watch(cluster);
  }

  async begin(): Promise<void> {
    await this.#programs.begin();
    this.#runLater();
  }

  /** Stops the programs from requesting further changes. */
  end(): void {
    this.#programs.isOver = true;
  }

  /** Returns the safety violations. */
  findings(): string[] {
    return [
      ...this.#scripts.findings,
      ...this.#scripts.operations.findings,
      ...this.#copies.findings,
      ...proposalFindings(this.#witness),
    ];
  }

  /** Returns the differences from the desired state that still have to converge. */
  async open(): Promise<string[]> {
    return [
      ...childFindings(this.#witness, this.service),
      ...this.#openOperations(),
      ...await this.#openRuns(),
    ];
  }

  /**
   * The fault-free phase: changes the service so that replicas stop, and continuously checks which replicas the clients
   * are routed to.
   */
  async changeWithoutFaults(settle: () => Promise<unknown>): Promise<void> {
    this.#copies.isCalm = true;
    const { version } = this.#witness.current(this.service)?.asked.at(-1)?.wish ?? {};
    if (version === undefined) return;
    const changes: readonly Change["change"][] = [
      { part: { count: 3 } },
      { part: { count: 2 } },
      { part: { version: `${version}-last` } },
    ];
    for (const change of changes) {
      const look = this.#pollViews();
      await this.#cluster.clock.run(this.#change(change as { part: Partial<ServiceInputs> }));
      await settle();
      look.end();
    }
  }

  async #change(change: { readonly part: Partial<ServiceInputs> }): Promise<void> {
    const wanted = this.#asked.add({ service: this.service, change });
    const { generation, changed, problems } = await this.#deploy(change.part);
    // A rejection is legitimate: hosts may be permanently cordoned, and new replicas need the data that earlier
    // replicas left there.
    const refused = problems.find(({ severity }) => severity === "error");
    if (refused) {
      this.#asked.drop(wanted);
      return this.#asked.say(`in peace ${JSON.stringify(change)} is refused: ${refused.what}`);
    }
    wanted.acknowledged = { generation, changed };
    this.#asked.say(`in peace ${JSON.stringify(change)} is generation ${generation}`);
  }

  /**
   * Deploys, and retries while the host still considers shared storage unreachable. Its last probe may predate the
   * recovery.
   */
  async #deploy(part: Partial<ServiceInputs>): Promise<DeployAnswer> {
    for (let second = 0;; second++) {
      try {
        const inputs = { ...part };
        return await this.#handlers()!.services.deploy({ ref: refOf(this.service), inputs });
      } catch (error) {
        const isIsolated = error instanceof ProblemError && error.problem.code === "AGENT_ISOLATED";
        if (!isIsolated || second >= isolatedSecondsMax) throw error;
      }
      await this.#cluster.clock.sleep(1_000);
    }
  }

  #pollViews(): { end(): void } {
    let isOver = false;
    const look = async () => {
      if (isOver) return;
      this.#copies.findings.push(...await viewFindings(this.#cluster, this.service));
      this.#cluster.clock.schedule(pollIntervalMs, () => void look());
    };
    void look();
    return { end: () => void (isOver = true) };
  }

  #runLater(): void {
    this.#cluster.clock.schedule(this.#random.integer(20_000, 120_000), () => {
      if (this.#programs.isOver) return;
      void this.#run();
      this.#runLater();
    });
  }

  async #run(): Promise<void> {
    const name = this.#random.pick(runs);
    const services = this.#handlers()?.services;
    if (services === undefined) return;
    try {
      const { id } = await services.run(refOf(this.service), { name });
      this.#asked.say(`${name} of ${this.service} is run ${id}`);
    } catch (error) {
      this.#asked.fails(`running ${name} of ${this.service}`, error);
    }
  }

  /**
   * Reports script-installed nodes that do not match the newest graph. A request that was interrupted before writing
   * its graph has no effect.
   */
  #openOperations(): string[] {
    const { asked = [], graphs = [] } = this.#witness.current(this.service) ?? {};
    const request = graphs.at(-1)?.serviceGeneration;
    const wish = asked.findLast(({ generation }) => generation === request)?.wish;
    if (wish === undefined || wish.isDeleted) return [];
    const instances = graphs.at(-1)?.instances ?? [];
    return instances.filter(({ vertex, want }) => want === "running" && isSetUp(vertex))
      .flatMap(({ host, id }) => {
        const item = `khutulun.${this.service}.${id}`;
        const version = this.#scripts.operations.versionOf(item, host);
        return version === wish.version
          ? []
          : [`${item} on ${host} is set up for ${version}, not ${wish.version}`];
      });
  }

  /** Reports unfinished runs, unless `why` shows that the run waits for a permanently lost host. */
  async #openRuns(): Promise<string[]> {
    const { clock } = this.#cluster;
    const { services, why } = this.#handlers()!;
    const ref = refOf(this.service);
    try {
      const open = (await clock.run(services.runs(ref))).filter(({ state }) => state === "running");
      if (open.length === 0) return [];
      const { lines } = await clock.run(why(this.service, ref.namespace));
      return open.filter(({ id }) =>
        !lines.some((line) => line.includes(id) && /waits for host/.test(line))
      ).map(({ id, name }) => `${name} of ${this.service} is still running (run ${id})`);
    } catch (error) {
      if (!(error instanceof ProblemError)) throw error;
      return error.problem.code === "AGENT_SERVICE_UNKNOWN" ? [] : [error.message];
    }
  }

  #handlers(): ApiHandlers | undefined {
    const able = this.#cluster.hosts.filter(({ agentProcess: life }) => life?.agent);
    return able.length > 0 ? this.#random.pick(able).agentProcess!.agent!.handlers : undefined;
  }
}
