import type { HostChange } from "../../../core/agent/mod.ts";
import type { JsonObject } from "../../../core/base/mod.ts";
import type { SimulatedCluster } from "../../../core/sim/cluster/mod.ts";
import type { SeededRandom } from "../../../core/sim/mod.ts";
import { parseData } from "../../../core/yaml/mod.ts";
import { boundNode, eachHostNode, isProgram } from "./cluster_service.ts";
import { heldOn } from "./pinned_instances.ts";
import type { StateWitness } from "./state_witness.ts";

/** The scheduling state of a host: schedulable, closed to new instances, or also evacuated. */
type SchedulingState = "open" | "cordoned" | "drained";

const changes: Readonly<Record<SchedulingState, HostChange>> = {
  open: { cordoned: false, drained: false },
  cordoned: { cordoned: true },
  drained: { drained: true },
};

/**
 * Tracks the possible scheduling states of each host: the last acknowledged request, plus later unacknowledged
 * requests.
 */
export class HostRequests {
  readonly #cluster: SimulatedCluster;
  readonly #possible = new Map<string, Set<SchedulingState>>();
  /** Hosts with a pending request. */
  readonly #pending = new Set<string>();

  constructor(cluster: SimulatedCluster) {
    this.#cluster = cluster;
    for (const { name } of cluster.hosts) this.#possible.set(name, new Set(["open"]));
  }

  /** Picks a random host change. Returns `undefined` if enough hosts are already cordoned or drained. */
  change(
    random: SeededRandom,
  ):
    | { readonly host: string; readonly wish: HostChange; end(isAcknowledged: boolean): void }
    | undefined {
    const host = random.pick(this.#cluster.hosts).name;
    const isClosed = (each: ReadonlySet<SchedulingState>) =>
      each.has("cordoned") || each.has("drained");
    const others = [...this.#possible].filter(([name, each]) => name !== host && isClosed(each));
    const closedMax = this.#cluster.hosts.length - 3;
    const wish = others.length >= closedMax || random.chance(0.5)
      ? "open"
      : random.pick(["cordoned", "drained"] as const);
    const possible = this.#possible.get(host)!;
    // Allow one request per host at a time, so that the order is known: the handling agent may freeze for minutes.
    if (possible.size > 1 || this.#pending.has(host)) return undefined;
    possible.add(wish);
    this.#pending.add(host);
    const end = (isAcknowledged: boolean) => {
      this.#pending.delete(host);
      if (isAcknowledged) this.#possible.set(host, new Set([wish]));
    };
    const withData = wish === "drained" && random.chance(0.5) && { data: "move" as const };
    return { host, wish: { ...changes[wish], ...withData }, end };
  }

  /** Returns the differences between the requested and the actual scheduling states of the hosts. */
  findings(witness: StateWitness): string[] {
    const findings: string[] = [];
    for (const [host, possible] of this.#possible) {
      const is = this.#isNow(host);
      // Cordoning a drained host leaves it drained, which also satisfies the cordon request.
      const isWanted = possible.has(is) || (is === "drained" && possible.has("cordoned"));
      if (!isWanted) findings.push(`${host} is ${is} and was asked to be ${[...possible]}`);
      if (is === "open") findings.push(...this.#lacking(witness, host));
      if (is !== "drained") continue;
      for (const service of witness.services()) {
        const graph = witness.current(service)?.graphs.at(-1);
        const held = heldOn(this.#cluster, service, host, graph);
        for (const { id, vertex, host: place, want } of graph?.instances ?? []) {
          if (place !== host || want === "absent" || vertex === boundNode) continue;
          // An instance with data on the host stays there, and so does its port.
          if (held.has(id) || (held.size > 0 && !isProgram(vertex))) continue;
          findings.push(`${service}/${id} is placed on ${host}, which is drained`);
        }
      }
    }
    return findings;
  }

  /**
   * Reports services whose per-host node does not have exactly one instance on a schedulable host. A powered-off host
   * may have no instance, because it adds the instance when it returns.
   */
  #lacking(witness: StateWitness, host: string): string[] {
    const { isPowered } = this.#cluster.hosts.find(({ name }) => name === host)!;
    return witness.services().flatMap((service) => {
      const running = witness.current(service)?.graphs.at(-1)?.instances
        .filter(({ want }) => want === "running") ?? [];
      const copies = running.filter(({ vertex }) => vertex === eachHostNode);
      const here = copies.filter((each) => each.host === host).length;
      return copies.length === 0 || here === 1 || (here === 0 && !isPowered)
        ? []
        : [`${service} has ${here} of ${eachHostNode} on ${host}, and wants one on each host`];
    });
  }

  #isNow(host: string): SchedulingState {
    const { shared } = this.#cluster;
    const directory = `/hosts/${host}`;
    const generations = shared.find(directory)
      ? shared.list(directory).map((name) => Number(name.match(/^wanted\.(\d+)$/)?.[1] ?? 0))
      : [];
    const last = Math.max(0, ...generations);
    if (last === 0) return "open";
    const document = parseData(shared.text(`${directory}/wanted.${last}`)!) as JsonObject;
    const spec = document.spec as JsonObject;
    return spec.drained ? "drained" : spec.cordoned ? "cordoned" : "open";
  }
}
