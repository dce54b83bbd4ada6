/**
 * Probes this host's paths in rounds.
 *
 * 1. A path's first failure requests the drift check, which repairs the rules and servers that Khutulun knows.
 * 2. The service is read again, because its program may have stopped, and the next rounds follow sooner.
 * 3. After three consecutive failures, the path is reported as a fault. One success ends the fault.
 */
import type { PacketPath } from "../../../ports/mod.ts";
import type { Controller } from "../../runtime/controllers/controller.ts";
import type { Delay } from "../../runtime/controllers/work_queue.ts";
import { isAway } from "../../runtime/members/liveness.ts";
import { probesMax } from "../../runtime/members/maintenance_requests.ts";
import type { PathFault } from "../../services/path/path_faults.ts";
import { judgeClients } from "./client_checks.ts";
import { describeFailures, describeIpv4Ports, type FailedCheck } from "./fault_messages.ts";
import { LocalPaths } from "./local_paths.ts";
import { PassedPaths } from "./passed_paths.ts";
import type { PathCheck, Verdict } from "./path_check.ts";
import { PortJudge } from "./port_checks.ts";
import { Prober } from "./prober.ts";
import { StaleUdpFlows } from "./stale_udp_flows.ts";
import type { SitesContext } from "../sites/sites_context.ts";

/** A round takes at most 3.5 s, so a fault is reported within 24 s. */
const interval = { ms: 8_000 };
const confirmDelay = { ms: 2_500 };
const failuresMin = 3;
/** Gives a program 40 seconds to listen. */
const closedRoundsMin = 6;

export class PathMonitor {
  readonly paths: LocalPaths;
  readonly prober: Prober;
  /** The optional paths that are blocked, and have never worked. */
  neverOpen: readonly FailedCheck[] = [];
  readonly #ports: PortJudge;
  readonly #passed: PassedPaths;
  readonly #udpFlows: StaleUdpFlows;
  #failing = new Map<string, FailedCheck & { readonly count: number }>();
  /** The number of consecutive rounds in which no program has listened, by port. */
  #closedRounds = new Map<number, number>();
  /** The position of the next check, if a round cannot take all checks. */
  #cursor = 0;
  #round = 0;

  constructor(private readonly context: SitesContext, path: PacketPath) {
    const { isRelocated, systemd } = context.options;
    const host = { id: context.host, isRoot: systemd === "system" && !isRelocated };
    this.paths = new LocalPaths(context, host);
    this.prober = new Prober(
      context,
      path,
      (port) => !host.isRoot || this.paths.isRedirected(port),
    );
    this.#ports = new PortJudge(context, host, this.prober);
    this.#passed = new PassedPaths(context.store);
    this.#udpFlows = new StaleUdpFlows(path);
  }

  /** Returns the ports of ready programs that refuse the connections from this host too. */
  closedPorts(): number[] {
    return [...this.#closedRounds].flatMap(([port, count]) => count >= closedRoundsMin ? port : []);
  }

  controller(): Controller {
    return {
      name: "path-probes",
      action: "probe the packet path",
      initialDelay: confirmDelay,
      interval,
      isDetached: true,
      reconcile: () => this.#runRound(),
    };
  }

  async #runRound(): Promise<Delay | undefined> {
    const { bus, host, membership, pathFaults } = this.context;
    await this.paths.refresh();
    this.#udpFlows.delete(this.paths.udpPorts());
    // Podman never accepts a connection that reached its reservation while the port was not redirected.
    const reservations = this.paths.reservations();
    if (reservations.length > 0) this.prober.path.resetUnaccepted(reservations);
    const unforwarded = await this.#findUnforwarded();
    const verdicts = await this.#judge(
      this.#select(
        this.paths.checks().filter((each) =>
          each.kind === "port" || !isAway(membership.liveness(each.host))
        ),
      ),
    );
    await this.#passed.update(verdicts);
    const before = this.#failing;
    this.#failing = new Map();
    const neverOpen: FailedCheck[] = [];
    for (const [check, verdict] of verdicts) {
      const known = before.get(check.key);
      // A container that has exited cannot send a probe.
      const mayBeStale = verdict === "unknown"
        ? check.kind !== "port"
        : verdict !== "passed" && verdict !== "no-listener";
      if (mayBeStale) this.paths.invalidateKnown(check.services[0]);
      if (verdict === "undecided" && known) this.#failing.set(check.key, known);
      if (typeof verdict !== "object") continue;
      const failed = { check, failure: verdict };
      if (!known && !this.#passed.mustWork(check)) neverOpen.push(failed);
      else this.#failing.set(check.key, { ...failed, count: (known?.count ?? 0) + 1 });
    }
    this.neverOpen = neverOpen;
    this.#closedRounds = new Map(
      verdicts.entries().flatMap(([check, verdict]) =>
        check.kind === "port" && verdict === "no-listener"
          ? [[check.port, (this.#closedRounds.get(check.port) ?? 0) + 1] as const]
          : []
      ),
    );
    const failing = [...this.#failing.values()];
    if (failing.some(({ check }) => !before.has(check.key))) bus.publish({ kind: "check-drift" });
    const confirmed = failing.filter(({ count }) => count >= failuresMin);
    const isConfirming = confirmed.length < failing.length;
    // After a restart, the faults that the previous agent has recorded stay until they are confirmed or gone.
    if (++this.#round >= failuresMin || !isConfirming) {
      await pathFaults.report("probe", [...unforwarded, ...describeFailures(host, confirmed)]);
    }
    return isConfirming ? confirmDelay : undefined;
  }

  /** The ports are probed, because an administrator may have added IPv6 to podman's default network. */
  async #findUnforwarded(): Promise<PathFault[]> {
    const { host, membership } = this.context;
    const ports = this.paths.ipv4Ports().slice(0, probesMax);
    const results = await this.prober.sendToHost(host, ports.map(({ port }) => port));
    const closed = ports.filter((_, at) => results[at]?.outcome === "closed");
    return closed.length > 0 ? [describeIpv4Ports(host, membership.api(host)!.host, closed)] : [];
  }

  /** Returns the failing checks, and as many of the other checks as a round can take. */
  #select(checks: readonly PathCheck[]): readonly PathCheck[] {
    if (checks.length <= probesMax) return checks;
    const start = this.#cursor % checks.length;
    this.#cursor = start + probesMax - this.#failing.size;
    const failing = checks.filter(({ key }) => this.#failing.has(key));
    const selected = new Set([...failing, ...checks.slice(start), ...checks.slice(0, start)]);
    return [...selected].slice(0, probesMax);
  }

  async #judge(checks: readonly PathCheck[]): Promise<ReadonlyMap<PathCheck, Verdict>> {
    const ports = checks.filter((each) => each.kind === "port");
    const clients = checks.filter((each) => each.kind !== "port");
    this.prober.startRound();
    const verdicts = await Promise.all([
      this.#ports.judge(ports),
      judgeClients(this.prober, clients),
    ]);
    this.prober.path.releaseUnused();
    const all = verdicts.flat();
    return new Map([...ports, ...clients].map((check, at) => [check, all[at]]));
  }
}
