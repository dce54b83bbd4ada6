/**
 * A seeded simulation of daily releases. Users deploy, roll back, restart, delete and redeploy one application in two namespaces,
 * while faults are injected. Afterwards a corrective deploy must converge, and a release must lose no request.
 */
import type { ApiHandlers, DeployAnswer } from "../../../core/agent/mod.ts";
import { isUnhandled, ProblemError, type ServiceRef } from "../../../core/base/mod.ts";
import { type ClusterParts, SimulatedCluster } from "../../../core/sim/cluster/mod.ts";
import { SeededRandom } from "../../../core/sim/mod.ts";
import { ProcessChecker } from "./cluster_checkers.ts";
import { clusterParts, embedded } from "./cluster_service.ts";
import { type ClusterReport, nfsOf } from "./cluster_simulation.ts";
import { FaultSchedule } from "./fault_schedule.ts";
import { disagreements } from "./membership_checkers.ts";
import { ReleaseChecker } from "./release_checker.ts";
import {
  fleetRequest,
  frontRequest,
  type Release,
  renderRoutes,
  shopRequest,
  siteOf,
} from "./release_services.ts";

const faultPhaseMs = 180_000;
const settleMs = 400_000;
const shops = ["prod", "staging"].map((namespace) => ({ namespace, service: "shop" }));

type Request = (handlers: ApiHandlers) => Promise<DeployAnswer>;

export function releaseHostsOf(seed: string): number {
  return new SeededRandom(seed).stream("size").chance(0.1) ? 12 : 4;
}

/** If an invariant is violated, throws an error whose message contains the full log. */
export async function runReleaseSimulation(
  seed: string,
  parts: Partial<ClusterParts> = {},
): Promise<ClusterReport> {
  const cluster = await SimulatedCluster.formed({
    ...{ seed, hosts: releaseHostsOf(seed), embedded, nfs: nfsOf(seed) },
    parts: {
      ...clusterParts,
      isHealthy: ({ env }) => env.FAULT !== "unhealthy",
      renderer: { ...clusterParts.renderer!, render: renderRoutes },
      ...parts,
    },
  });
  const simulation = new ReleaseSimulation(cluster, new SeededRandom(seed).stream("releases"));
  try {
    return await simulation.run();
  } catch (cause) {
    throw new Error([`seed ${seed}: ${(cause as Error).message}`, ...simulation.lines].join("\n"), {
      cause,
    });
  } finally {
    for (const host of cluster.hosts) host.stop();
  }
}

class ReleaseSimulation {
  readonly lines: string[] = [];
  readonly #bugs: string[] = [];
  readonly #checkers: readonly { readonly findings: readonly string[] }[];
  readonly #faults: FaultSchedule;
  /** For each unanswered request, whether its agent still runs. */
  readonly #unanswered = new Set<() => boolean>();
  #versions = 0;
  #acknowledged = 0;

  constructor(private readonly cluster: SimulatedCluster, private readonly random: SeededRandom) {
    this.#checkers = [new ProcessChecker(cluster), new ReleaseChecker(cluster, this.#log)];
    this.#faults = new FaultSchedule(cluster, random, this.#log);
  }

  async run(): Promise<ClusterReport> {
    const { clock, hosts, nfs } = this.cluster;
    this.#log(`${hosts.length} hosts${nfs ? ` with NFS ${nfs.version}` : ""}`);
    await this.cluster.start();
    await clock.advance(5_000);
    await this.#insist("deploy front", ({ services }) => services.deploy(frontRequest()));
    await this.#releaseAll("first");
    this.#scheduleChange();
    this.#faults.start();
    await clock.advance(faultPhaseMs);
    this.#faults.end();
    const endedMs = clock.monotonicMs();
    await this.#until(() => [
      ...disagreements(this.cluster),
      ...[...this.#unanswered].filter((isAlive) => isAlive()).map(() => "a request has no answer"),
    ]);
    await this.#releaseAll("repaired");
    const settledMs = clock.monotonicMs() - endedMs;
    await this.#releaseWithoutFaults();
    const { host } = this.#programs().find(({ env }) =>
      env.OWNER === shops[0].namespace && env.NODE === "web"
    )!;
    await this.#deleteAll();
    await this.#redeployAvoiding(host.name);
    return {
      lines: this.lines,
      virtualMs: clock.monotonicMs(),
      acknowledged: this.#acknowledged,
      settledMs,
    };
  }

  readonly #log = (line: string): void => {
    this.lines.push(`${(this.cluster.clock.monotonicMs() / 1_000).toFixed(3).padStart(8)} ${line}`);
  };

  #scheduleChange(): void {
    this.#faults.later(500, 30_000, () => {
      const ref = this.random.pick(shops);
      const version = `v${++this.#versions}`;
      const replicas = this.random.pick([1, 1, 2, 3]);
      const deploy = (
        fault?: Release["fault"],
      ): [string, Request] => [
        `deploy ${version} (${replicas} replicas, fault: ${fault ?? "none"})`,
        this.#deploy(ref, { version, fault, replicas }),
      ];
      const [name, request] = this.random.pick<[string, Request]>([
        ...[deploy(), deploy(), deploy(), deploy(), deploy("migration"), deploy("unhealthy")],
        ["roll back", ({ services }) => services.rollback(ref, {})],
        ["restart", ({ services }) => services.restart(ref, ["web-0", "live-0"])],
        ["delete", ({ services }) => services.delete(ref, {})],
      ]);
      void this.#send(`${ref.namespace}: ${name}`, request);
      if (this.#hasFleet && this.random.chance(0.2)) {
        void this.#send(
          `fleet: deploy ${version}`,
          ({ services }) => services.deploy(fleetRequest(version)),
        );
      }
      this.#scheduleChange();
    });
  }

  get #hasFleet(): boolean {
    return this.cluster.hosts.length > 8;
  }

  /** Asks the agent for the folder of bind mounts, as the CLI does for a compose project. */
  #deploy(ref: ServiceRef, release: Omit<Release, "path">): Request {
    return async ({ data, services }) => {
      const path = `${this.cluster.hosts[0].options.paths.data}/srv/${
        (await data.dataFolder(ref)).name
      }/files`;
      return await services.deploy(shopRequest(ref, { ...release, path }));
    };
  }

  /** Sends a request to a random agent, and returns whether it was accepted. */
  async #send(name: string, request: Request): Promise<boolean> {
    const able = this.cluster.hosts.filter(({ agentProcess }) => agentProcess?.agent);
    if (able.length === 0) return false;
    const host = this.random.pick(able);
    const { agentProcess } = host;
    const isAlive = () => host.agentProcess === agentProcess;
    this.#unanswered.add(isAlive);
    try {
      const { generation, problems } = await request(agentProcess!.agent!.handlers);
      const refused = problems.find(({ severity }) => severity === "error");
      if (refused) throw new ProblemError(refused);
      this.#log(`${name} on ${host.name} is generation ${generation}`);
      this.#acknowledged++;
      return true;
    } catch (error) {
      const isExpected = error instanceof ProblemError && !isUnhandled(error.problem);
      if (!isExpected) this.#bugs.push(`${name} has an internal error: ${(error as Error).stack}`);
      this.#log(`${name} on ${host.name} fails: ${(error as Error).message.replaceAll("\n", " ")}`);
      return false;
    } finally {
      this.#unanswered.delete(isAlive);
    }
  }

  /** Repeats a request, because a host may not have noticed yet that the faults have stopped. */
  async #insist(name: string, request: Request): Promise<void> {
    await this.#until(async () =>
      await this.cluster.clock.run(this.#send(name, request)) ? [] : [`${name} is refused`]
    );
  }

  async #releaseAll(version: string): Promise<void> {
    for (const ref of shops) {
      await this.#insist(
        `${ref.namespace}: deploy ${version}`,
        this.#deploy(ref, { version, replicas: 1 }),
      );
    }
    if (this.#hasFleet) {
      await this.#insist(
        `fleet: deploy ${version}`,
        ({ services }) => services.deploy(fleetRequest(version)),
      );
    }
    const wanted = [
      ...shops.flatMap(({ namespace }) =>
        ["live", "web", "worker"].map((name) => `${namespace} ${name} ${version}`)
      ),
      ...this.#hasFleet ? this.cluster.hosts.map(() => `default fleet ${version}`) : [],
    ];
    await this.#until(async () => {
      const running = this.#programs().map(({ env }) =>
        `${env.OWNER ?? "default"} ${env.NODE} ${env.VERSION}`
      );
      const open = [
        ...differences("the programs", running, wanted),
        ...differences("the routes", this.#routes(), this.#listeners()),
      ];
      return open.length > 0 ? open : await this.#unreadyServices();
    });
  }

  /** Each program starts once, and the front has a route to each site, and none to a program that has stopped. */
  async #releaseWithoutFaults(): Promise<void> {
    const { clock, hosts } = this.cluster;
    let isWatching = true;
    const watch = (): void => {
      const [routes, listeners] = [this.#routes(), this.#listeners()];
      const sites = new Set(routes.map((each) => each.split(" ")[0]));
      if (sites.size < 2 * shops.length || routes.some((each) => !listeners.includes(each))) {
        this.#bugs.push(
          `requests are lost at ${clock.monotonicMs()} ms: the routes are [${routes}], and the programs [${listeners}]`,
        );
      } else if (isWatching) clock.schedule(200, () => isWatching && watch());
    };
    watch();
    await this.#releaseAll("last");
    isWatching = false;
    const starts = hosts.flatMap(({ machine }) => machine.started).filter(({ env }) =>
      env.OWNER && env.VERSION === "last"
    );
    if (starts.length !== 3 * shops.length) {
      throw new Error(`the last release started [${starts.map(({ unit }) => unit)}]`);
    }
  }

  async #deleteAll(): Promise<void> {
    for (const ref of shops) {
      await this.#insist(`${ref.namespace}: delete`, ({ services }) => services.delete(ref, {}));
    }
    await this.#until(() => [
      ...this.#programs().filter(({ env }) => env.OWNER).map(({ unit }) => `${unit} still runs`),
      ...Object.keys(this.cluster.shared.texts("/hosts")).filter((path) =>
        /\/claims\/tcp\/\d+$/.test(path)
      ),
    ]);
  }

  /** A redeploy often lands on the host of its volume by chance. With that host cordoned, it must return there or be refused. */
  async #redeployAvoiding(host: string): Promise<void> {
    const { clock, hosts } = this.cluster;
    await clock.run(hosts[0].agentProcess!.agent!.handlers.hosts.change(host, { cordoned: true }));
    const request = this.#deploy(shops[0], { version: "again", replicas: 1 });
    if (!await clock.run(this.#send(`deploy again, with ${host} cordoned,`, request))) return;
    await this.#until(() =>
      this.#programs().some(({ env }) => env.NODE === "web") ? [] : ["web does not run"]
    );
  }

  #programs() {
    return this.cluster.hosts.flatMap((host) =>
      host.machine.running().filter(({ argv }) => argv[0] === "web").map((each) => ({
        ...each,
        host,
      }))
    );
  }

  #listeners(): string[] {
    return this.#programs().filter(({ env }) => env.PORT).map(({ env, host }) =>
      `${siteOf(env.OWNER, env.NODE)} ${host.name}:${env.PORT}`
    );
  }

  #routes(): string[] {
    return this.cluster.hosts.flatMap(({ machine: { disk }, options }) => {
      const file = disk.find(`${options.paths.data}/khutulun.front.proxy-0/sites`);
      return file?.kind === "file" ? JSON.parse(new TextDecoder().decode(file.bytes) || "[]") : [];
    });
  }

  async #unreadyServices(): Promise<string[]> {
    const { services } = this.cluster.hosts[0].agentProcess!.agent!.handlers;
    return (await this.cluster.clock.run(services.list())).filter(({ phase }) => phase !== "ready")
      .map(({ phase, ref }) => `${ref.namespace}/${ref.service} is ${phase}`);
  }

  /** Waits until `findOpen` returns nothing, and throws as soon as an invariant is violated. */
  async #until(findOpen: () => string[] | Promise<string[]>): Promise<void> {
    const { clock } = this.cluster;
    for (const endMs = clock.monotonicMs() + settleMs;; await clock.advance(3_000)) {
      const findings = [
        ...this.#bugs,
        ...this.cluster.findings(),
        ...this.#checkers.flatMap((each) => each.findings),
      ];
      if (findings.length > 0) throw new Error(findings.join("\n  "));
      const open = await findOpen();
      if (open.length === 0) return;
      if (clock.monotonicMs() > endMs) {
        throw new Error(`no convergence: ${[...open, ...await this.#explain()].join("\n  ")}`);
      }
    }
  }

  async #explain(): Promise<string[]> {
    const { handlers } = this.cluster.hosts[0].agentProcess!.agent!;
    const explained = shops.map(({ namespace, service }) =>
      handlers.why(service, namespace).then(({ lines }) => lines, String)
    );
    return (await this.cluster.clock.run(Promise.all(explained))).flat();
  }
}

function differences(what: string, found: string[], wanted: string[]): string[] {
  return found.sort().join() === wanted.sort().join()
    ? []
    : [`${what} are [${found}], not [${wanted}]`];
}
