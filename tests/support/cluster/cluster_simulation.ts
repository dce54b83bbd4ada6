/**
 * A deterministic simulation run of a cluster, derived from one seed. Users send requests to random hosts while
 * network, disk, clock and machine faults are injected. After the faults stop, the cluster must converge within a time
 * limit.
 */
import { isUnhandled, ProblemError } from "../../../core/base/mod.ts";
import type { ApiHandlers } from "../../../core/agent/mod.ts";
import { type NfsVersion, SeededRandom } from "../../../core/sim/mod.ts";
import { type ClusterParts, SimulatedCluster } from "../../../core/sim/cluster/mod.ts";
import {
  type Change,
  historyFindings,
  ProcessChecker,
  settlementFindings,
} from "./cluster_checkers.ts";
import {
  changeRequest,
  clusterParts,
  embedded,
  fullDeployRequest,
  isExclusive,
  refOf,
  type ServiceParts,
} from "./cluster_service.ts";
import { dataFindings } from "./data_checkers.ts";
import { DataClient } from "./data_client.ts";
import { DataHistory } from "./data_history.ts";
import { DataRequests } from "./data_requests.ts";
import { DependentServices, type DeployLog } from "./dependent_services.ts";
import { HostRequests } from "./host_requests.ts";
import { disagreements, IncarnationChecker } from "./membership_checkers.ts";
import { MeshSimulation } from "./mesh_simulation.ts";
import { ScriptChecker } from "./script_checker.ts";
import { StateWitness } from "./state_witness.ts";
import { FaultSchedule } from "./fault_schedule.ts";

export interface ClusterSimulationOptions {
  readonly seed: string;
  readonly hosts: number;
  /** Duration of the fault phase. */
  readonly minutes: number;
  /** Replaces default components with broken ones, to test that the checkers detect the bugs. */
  readonly parts?: Partial<ClusterParts>;
}

/** The log and statistics of a simulation run. */
export interface ClusterReport {
  readonly lines: readonly string[];
  readonly virtualMs: number;
  readonly acknowledged: number;
  /** Time from the end of the faults until the cluster converged. */
  readonly settledMs: number;
}

/** Time limit for convergence after the faults have stopped. */
const settleMs = 300_000;
const pollIntervalMs = 5_000;
const yearMs = 365 * 86_400_000;

const services = ["alpha", "bravo", "only-one"];

/**
 * In some runs this service has a node pinned to one host, to check that an instance that cannot fail over blocks no
 * other instance.
 */
const boundService = "alpha";

/** In some runs this service has a node with one instance on every host. */
const eachHostService = "bravo";

/** In some runs one of these services is self-modifying: see `mesh_parts.ts`. */
const meshedServices = ["alpha", "bravo"] as const;

/** Returns the self-modifying service of the seed's run, if there is one. */
export function meshedServiceForSeed(seed: ClusterSimulationOptions["seed"]): string | undefined {
  const random = new SeededRandom(seed).stream("meshed");
  return random.chance(0.3) ? random.pick(meshedServices) : undefined;
}

/** Whether the run of a seed has the services of `dependent_services.ts`. */
export function hasDependentServices(seed: ClusterSimulationOptions["seed"]): boolean {
  return meshedServiceForSeed(seed) === undefined &&
    new SeededRandom(seed).stream("dependent").chance(0.25);
}

/** Returns the host to which a node is pinned in the seed's run, if there is one. */
export function pinnedHostOf(seed: string, hosts: number): string | undefined {
  const random = new SeededRandom(seed).stream("bound");
  return random.chance(0.3) ? `h${random.integer(1, hosts)}` : undefined;
}

export function hasNodeOnEachHost(seed: string): boolean {
  return new SeededRandom(seed).stream("each host").chance(0.4);
}

/**
 * Returns the NFS version that hosts use for shared storage in the seed's run, or `undefined` if the run does not use
 * NFS.
 */
export function nfsOf(seed: ClusterSimulationOptions["seed"]): NfsVersion | undefined {
  const random = new SeededRandom(seed).stream("nfs");
  return random.chance(0.4) ? random.pick(["3", "4.0", "4.2"] as const) : undefined;
}

/**
 * The kind of directory content by service name, chosen randomly for each run. Services without an entry have no
 * directory.
 */
type Contents = ReadonlyMap<string, NonNullable<ServiceParts["content"]>>;

export function contentsOf(seed: string): Contents {
  const random = new SeededRandom(seed).stream("directories");
  const contents = new Map<string, "data" | "scratch">();
  for (const service of services) {
    const drawn = random.next();
    if (drawn < 0.4) contents.set(service, drawn < 0.3 ? "data" : "scratch");
  }
  return contents;
}

/** Runs a cluster simulation. If an invariant is violated, throws an error whose message contains the full log. */
export async function runClusterSimulation(
  options: ClusterSimulationOptions,
): Promise<ClusterReport> {
  const simulation = new ClusterSimulation(options);
  try {
    return await simulation.run();
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error);
    const { seed, hosts, minutes } = options;
    throw new Error(
      `seed ${seed}: ${message}\n${simulation.lines.join("\n")}\n` +
        `replay: deno task sim --seed ${seed} --hosts ${hosts} --minutes ${minutes}`,
      { cause: error },
    );
  }
}

class ClusterSimulation {
  readonly lines: string[] = [];
  readonly #options: ClusterSimulationOptions;
  readonly #random: SeededRandom;
  readonly #changes: Change[] = [];
  readonly #bugs: string[] = [];
  /** Maps each pending change to a function that checks whether the agent handling the change is still running. */
  readonly #unanswered = new Map<Change, () => boolean>();
  /** Number of changes requested so far. */
  #asked = 0;
  #cluster!: SimulatedCluster;
  #witness!: StateWitness;
  #processChecker!: ProcessChecker;
  #incarnations!: IncarnationChecker;
  #hostRequests!: HostRequests;
  #client!: DataClient;
  #history!: DataHistory;
  #dataRequests!: DataRequests;
  readonly #boundTo: string | undefined;
  readonly #isEachHost: boolean;
  readonly #contents: Contents;
  /** The self-modifying service. */
  readonly #meshed: string | undefined;
  #mesh?: MeshSimulation;
  #dependent?: DependentServices;
  #faults!: FaultSchedule;

  constructor(options: ClusterSimulationOptions) {
    this.#options = options;
    this.#random = new SeededRandom(options.seed).stream("story");
    this.#boundTo = pinnedHostOf(options.seed, options.hosts);
    this.#isEachHost = hasNodeOnEachHost(options.seed);
    this.#contents = contentsOf(options.seed);
    this.#meshed = meshedServiceForSeed(options.seed);
  }

  async run(): Promise<ClusterReport> {
    const { seed, hosts, minutes, parts } = this.#options;
    const scripts = new ScriptChecker();
    const commands = { ...clusterParts.commands, ...scripts.commands };
    const models = { ...clusterParts.models, script: scripts.operations.model };
    const isHealthy: ClusterParts["isHealthy"] = (each) => this.#dependent?.isHealthy(each) ?? true;
    const cluster = await SimulatedCluster.formed({
      seed,
      hosts,
      parts: { ...clusterParts, commands, models, isHealthy, ...parts },
      embedded,
      nfs: nfsOf(seed),
    });
    this.#cluster = cluster;
    this.#faults = new FaultSchedule(cluster, this.#random, (line) => this.#log(line));
    this.#witness = new StateWitness(cluster.shared, () => cluster.clock.monotonicMs());
    this.#processChecker = new ProcessChecker(cluster);
    this.#incarnations = new IncarnationChecker(cluster, cluster.id);
    this.#hostRequests = new HostRequests(cluster);
    this.#client = new DataClient(cluster);
    this.#history = new DataHistory(
      cluster,
      this.#client,
      (service) => this.#contents.get(service) === "data",
    );
    this.#dataRequests = new DataRequests(cluster, this.#witness, this.#history);
    await cluster.start();
    await cluster.clock.advance(5_000);
    if (cluster.nfs) this.#log(`the state is on NFS ${cluster.nfs.version}`);
    if (this.#boundTo) this.#log(`a part of ${boundService} is bound to ${this.#boundTo}`);
    if (this.#isEachHost) this.#log(`a part of ${eachHostService} is on each host`);
    for (const [service, content] of this.#contents) {
      this.#log(`${service} has directories for ${content}`);
    }
    await this.#beginMesh(scripts);
    await this.#beginDependent();
    this.#scheduleChange();
    this.#scheduleHostChange();
    this.#scheduleDataRequest();
    this.#faults.start();
    this.#scheduleClockSetback();
    await cluster.clock.advance(minutes * 60_000);
    this.#endAll();
    const settledMs = await this.#settle();
    if (this.#mesh || this.#dependent) await this.#awaitAnswers();
    await this.#dependent?.changeWithoutFaults(() => this.#settle());
    await this.#mesh?.changeWithoutFaults(() => this.#settle());
    for (const host of cluster.hosts) host.stop();
    const acknowledged = this.#changes.filter((each) => each.acknowledged).length;
    return { lines: this.lines, virtualMs: cluster.clock.monotonicMs(), acknowledged, settledMs };
  }

  async #beginMesh(scripts: ScriptChecker): Promise<void> {
    if (this.#meshed === undefined) return;
    this.#log(`${this.#meshed} has programs that change it, scripts and jobs`);
    this.#mesh = new MeshSimulation(this.#meshed, this.#cluster, {
      witness: this.#witness,
      random: new SeededRandom(this.#options.seed).stream("mesh"),
      scripts,
      asked: this.#changeLog,
    });
    await this.#mesh.begin();
  }

  async #beginDependent(): Promise<void> {
    const { seed } = this.#options;
    if (!hasDependentServices(seed)) return;
    this.#log("app needs db for its health check, and front connects to app");
    this.#dependent = new DependentServices(this.#cluster, {
      witness: this.#witness,
      random: new SeededRandom(seed).stream("passwords"),
      asked: this.#changeLog,
    });
    await this.#dependent.begin();
  }

  readonly #changeLog: DeployLog = {
    add: (change) => this.#record(change),
    drop: (change) => this.#drop(change),
    trackPending: (change, host) => this.#trackPending(change, host),
    say: (line) => this.#log(line),
    fails: (what, error) => this.#recordBug(what, error),
  };

  #record(change: Pick<Change, "service" | "change" | "by">): Change {
    const askedMs = this.#cluster.clock.monotonicMs();
    const noted: Change = { ...change, id: ++this.#asked, askedMs };
    this.#changes.push(noted);
    return noted;
  }

  /** Removes a rejected change from the history, unless the change may have been written anyway. */
  #drop(change: Change): void {
    if (this.#witness.hasWritten(change.service, change.by, change.askedMs)) return;
    this.#changes.splice(this.#changes.indexOf(change), 1);
  }

  #log(line: string): void {
    const seconds = (this.#cluster.clock.monotonicMs() / 1_000).toFixed(3).padStart(8);
    this.lines.push(`${seconds} ${line}`);
  }

  /** Schedules a backward clock jump on a random host, so that every run has at least one. */
  #scheduleClockSetback(): void {
    const random = new SeededRandom(this.#options.seed).stream("clocks");
    const { clock, hosts } = this.#cluster;
    const host = random.pick(hosts);
    const byMs = random.integer(1, random.pick([5_000, 3_600_000, yearMs]));
    clock.schedule(random.integer(0, this.#options.minutes * 60_000), () => {
      this.#log(`the wall clock of ${host.name} is set back by ${byMs} ms`);
      host.clock.stepWall(-byMs);
    });
  }

  /** Ends all faults. In some runs, one host stays down permanently. */
  #endAll(): void {
    this.#faults.end();
    this.#mesh?.end();
    this.#dependent?.end();
    if (!this.#random.chance(0.3)) return;
    const host = this.#random.pick(this.#cluster.hosts);
    host.powerOff();
    this.#log(`${host.name} loses power permanently`);
  }

  #scheduleChange(): void {
    this.#faults.later(100, 40_000, () => {
      this.#requestChange();
      this.#scheduleChange();
    });
  }

  #scheduleHostChange(): void {
    this.#faults.later(20_000, 200_000, () => {
      void this.#administer();
      this.#scheduleHostChange();
    });
  }

  /**
   * Simulates a user who cordons, drains or reopens a host through a random agent. At least three hosts stay
   * schedulable.
   */
  async #administer(): Promise<void> {
    const able = this.#cluster.hosts.filter(({ agentProcess: life }) => life?.agent);
    const change = able.length > 0 ? this.#hostRequests.change(this.#random) : undefined;
    if (!change) return;
    const host = this.#random.pick(able);
    const name = `${change.host} ${JSON.stringify(change.wish)}`;
    this.#log(`${host.name} is asked to make ${name}`);
    try {
      await host.agentProcess!.agent!.handlers.hosts.change(change.host, change.wish);
      change.end(true);
      this.#log(`${name} is acknowledged`);
    } catch (error) {
      change.end(false);
      this.#recordBug(`${name}`, error);
    }
  }

  #scheduleDataRequest(): void {
    if (this.#contents.size === 0) return;
    this.#faults.later(10_000, 90_000, () => {
      void this.#requestDataChange();
      this.#scheduleDataRequest();
    });
  }

  /** Simulates a user who moves, restores or purges data through a random agent. */
  async #requestDataChange(): Promise<void> {
    const able = this.#cluster.hosts.filter(({ agentProcess: life }) => life?.agent);
    const service = this.#random.pick([...this.#contents.keys()]);
    const wish = this.#dataRequests.choose(service, this.#random);
    if (wish === undefined || able.length === 0) return;
    const host = this.#random.pick(able);
    this.#log(`${host.name} is asked ${wish.what}`);
    try {
      this.#log(`${wish.what}: ${await wish.ask(host.agentProcess!.agent!.handlers)}`);
    } catch (error) {
      this.#recordBug(wish.what, error);
    }
  }

  /** Sends a service change to a random host, and sometimes a concurrent second change. */
  #requestChange(): void {
    const service = this.#random.pick(services);
    const times = this.#random.chance(0.25) ? 2 : 1;
    for (let time = 0; time < times; time++) void this.#sendChange(service);
  }

  async #sendChange(service: string): Promise<void> {
    const able = this.#cluster.hosts.filter(({ agentProcess: life }) => life?.agent);
    if (able.length === 0) return;
    const host = this.#random.pick(able);
    const change = this.#record({ service, change: this.#change(service) });
    const name = `#${change.id} ${service} ${JSON.stringify(change.change)}`;
    this.#log(`${host.name} is asked ${name}`);
    const { agentProcess: life } = host;
    using _pending = this.#trackPending(change, host);
    try {
      const answer = await this.#send(life!.agent!.handlers, change);
      const refused = answer.problems.find(({ severity }) => severity === "error");
      if (refused) return this.#log(`#${change.id} is refused: ${refused.what}`);
      const { generation, changed } = answer;
      change.acknowledged = { generation, changed };
      this.#log(`#${change.id} is acknowledged as generation ${generation}`);
    } catch (error) {
      this.#recordBug(`#${change.id}`, error);
    }
  }

  #trackPending(change: Change, host: { readonly agentProcess?: unknown }): Disposable {
    const { agentProcess: life } = host;
    this.#unanswered.set(change, () => host.agentProcess === life);
    return { [Symbol.dispose]: () => void this.#unanswered.delete(change) };
  }

  /** Waits for pending changes, such as a request to a host that was frozen, before the fault-free phase starts. */
  async #awaitAnswers(): Promise<void> {
    const isUnderWay = () => [...this.#unanswered.values()].some((lives) => lives());
    if (!isUnderWay()) return;
    for (let waitedMs = 0; isUnderWay() && waitedMs < settleMs; waitedMs += pollIntervalMs) {
      await this.#cluster.clock.advance(pollIntervalMs);
    }
    await this.#settle();
  }

  #recordBug(what: string, error: unknown): void {
    const text = error instanceof Error ? error.message : String(error);
    const isBug = !(error instanceof ProblemError) || isUnhandled(error.problem);
    if (isBug) {
      this.#bugs.push(`${what} failed with an internal error: ${(error as Error).stack ?? text}`);
    }
    this.#log(`${what} fails: ${text.split("\n")[0]}`);
  }

  #change(service: string): Change["change"] {
    const random = this.#random;
    const version = `v${this.#asked + 1}`;
    const count = isExclusive(service) ? 1 : random.integer(1, 4);
    return random.chance(0.12)
      ? "delete"
      : random.chance(0.4)
      ? { whole: { version, count } }
      : isExclusive(service) || random.chance(0.5)
      ? { part: { version } }
      : { part: { count } };
  }

  async #send(handlers: ApiHandlers, { service, change }: Change) {
    if (change === "delete") {
      this.#history.recordReplacement(service);
      return await handlers.services.delete(refOf(service), {});
    }
    return "whole" in change
      ? await handlers.services.deploy(fullDeployRequest(service, change.whole, {
        ...(service === boundService && this.#boundTo && { boundTo: this.#boundTo }),
        isEachHost: this.#isEachHost && service === eachHostService,
        content: this.#contents.get(service),
        isMeshed: service === this.#meshed,
      }))
      : await handlers.services.deploy(changeRequest(service, change.part));
  }

  /** Waits until the cluster has converged, and returns the elapsed time. */
  async #settle(): Promise<number> {
    const { clock } = this.#cluster;
    const startMs = clock.monotonicMs();
    for (;;) {
      this.#checkSoFar();
      const open = [
        ...settlementFindings(this.#cluster, this.#witness),
        ...this.#hostRequests.findings(this.#witness),
        ...disagreements(this.#cluster),
      ];
      const tookMs = clock.monotonicMs() - startMs;
      if (open.length === 0) open.push(...await this.#dataFindings());
      if (open.length === 0) open.push(...await this.#mesh?.open() ?? []);
      if (open.length === 0) {
        this.#log(`the cluster converged after ${Math.round(tookMs / 1_000)} s`);
        return tookMs;
      }
      if (tookMs >= settleMs) {
        throw new Error(
          `the cluster did not converge within ${settleMs / 1_000} s:\n  ${open.join("\n  ")}`,
        );
      }
      await clock.advance(pollIntervalMs);
    }
  }

  async #dataFindings(): Promise<string[]> {
    const { agent } = this.#cluster.hosts.find(({ agentProcess: life }) => life?.agent)!
      .agentProcess!;
    try {
      return this.#history.settled(await this.#cluster.clock.run(agent!.handlers.data.list({})));
    } catch (error) {
      if (error instanceof ProblemError) return [`the data cannot be listed: ${error.message}`];
      throw error;
    }
  }

  #checkSoFar(): void {
    const findings = [
      ...this.#bugs,
      ...this.#cluster.findings(),
      ...this.#processChecker.findings,
      ...this.#witness.findings,
      ...this.#incarnations.findings,
      ...this.#cluster.shared.stat("/upkeep/restore")
        ? ["a fault was mistaken for a state restore"]
        : [],
      ...historyFindings(this.#witness, this.#changes),
      ...this.#history.findings,
      ...this.#mesh?.findings() ?? [],
      ...this.#dependent?.findings ?? [],
      ...dataFindings(
        this.#cluster,
        this.#client.acknowledged,
        (line) => this.#history.mayBeGone(line),
      ),
    ];
    if (findings.length > 0) throw new Error(findings.join("\n  "));
  }
}
