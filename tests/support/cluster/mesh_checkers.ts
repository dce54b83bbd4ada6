/** Black-box invariant checkers for self-modifying services. They inspect the shared disk and the machines. */
import type { JsonObject } from "../../../core/base/mod.ts";
import type { FakeProcess } from "../../../core/sim/mod.ts";
import type { ClusterHost, SimulatedCluster } from "../../../core/sim/cluster/mod.ts";
import { parseData } from "../../../core/yaml/mod.ts";
import { backendNode, clientNode, countMax, countMin, drainMs, isChild } from "./mesh_parts.ts";
import type { ServiceIncarnation, StateWitness } from "./state_witness.ts";

/** Maximum number of generations per hour that programs may create by undoing each other's changes. */
const proposedMax = 12;
const hourMs = 3_600_000;

const servicesPath = "/namespaces/default/service";
const observedPath = new RegExp(`^${servicesPath}/([^/.]+)/observed/([^/.]+)\\.yaml$`);
const findingsMax = 20;

/** Reports inputs that are out of bounds, and programs that changed inputs too often. */
export function proposalFindings(witness: StateWitness): string[] {
  return witness.services().flatMap((service) =>
    witness.lives(service).flatMap((life) => [...boundFindings(life), ...rivalFindings(life)])
  );
}

function boundFindings({ service, asked }: ServiceIncarnation): string[] {
  return asked.filter(({ wish: { count } }) => !(count >= countMin && count <= countMax))
    .map(({ generation, wish }) =>
      `${service}: desired state ${generation} has a count of ${wish.count}, which is out of bounds`
    );
}

/**
 * Checks the rate limit on competing programs. Overriding a user's value does not count, and child services are exempt
 * because their inputs change constantly.
 */
function rivalFindings({ service, asked }: ServiceIncarnation): string[] {
  if (isChild(service)) return [];
  let times: number[] = [];
  for (const { isProposed, isRollback: isTakenBack, atMs } of asked) {
    if (!isProposed && !isTakenBack) times = [];
    if (!isProposed) continue;
    times = [...times.filter((each) => each > atMs - hourMs), atMs];
    if (times.length > proposedMax) {
      return [`${service}: programs have made ${times.length} generations within an hour`];
    }
  }
  return [];
}

/** Reports orphaned child services. */
export function childFindings(witness: StateWitness, parent: string): string[] {
  const wishOf = (service: string) => {
    const wish = witness.current(service)?.asked.at(-1)?.wish;
    return wish?.isDeleted ? undefined : wish;
  };
  // A delete that was interrupted before writing its graph was never acknowledged, and has no effect.
  const { asked = [], graphs = [] } = witness.current(parent) ?? {};
  const isRunning = asked.some(({ generation, wish }) =>
    generation === graphs.at(-1)?.serviceGeneration && !wish.isDeleted
  );
  return witness.services().filter(isChild)
    .filter((each) => wishOf(each) && !wishOf(parent) && !isRunning)
    .map((each) => `${each} is there, and its parent ${parent} is not`);
}

/** Formats a web server's entry in a client's backend file. */
const replicaName = (instance: string, host: string) => `${instance} ${host}`;

/** Renders a client's backend file: one line per replica, with a marker on replicas that must not receive traffic. */
export function renderBackendFile(to: unknown): string {
  const nodes = to as Record<
    string,
    readonly { instance: string; host: string; doubtful?: true }[]
  >;
  const web = nodes[backendNode] ?? nodes.web ?? [];
  return web.map(({ instance, host, doubtful }) =>
    `${replicaName(instance, host)}${doubtful ? " perhaps" : ""}\n`
  ).join("");
}

/**
 * Connection draining checker. After a host acknowledges a replica's drain, no client on that host may still list the
 * replica. In the fault-free phase, a replica that a client still lists may stop only after the drain timeout.
 */
export class DrainChecker {
  readonly findings: string[] = [];
  /** Whether all hosts are healthy and see each other as healthy. */
  isCalm = false;
  readonly #cluster: SimulatedCluster;
  readonly #witness: StateWitness;
  /** The backend list that each client read at startup. */
  readonly #read = new Map<FakeProcess, readonly string[]>();
  /** The time at which each replica was first reported as draining. */
  readonly #drainingSinceMs = new Map<string, number>();
  readonly #startedAtMs = new Map<FakeProcess, number>();

  constructor(cluster: SimulatedCluster, witness: StateWitness) {
    this.#cluster = cluster;
    this.#witness = witness;
    for (const host of cluster.hosts) {
      host.machine.onStart((process) => this.#begins(host, process));
      host.machine.onExit((process, code) => this.#ends(host, process, code));
    }
    const before = cluster.shared.onChange;
    cluster.shared.onChange = (change) => {
      before?.(change);
      const found = change.operation === "rename" ? change.to!.match(observedPath) : undefined;
      if (found) this.#observed(found[1], found[2]);
    };
  }

  #begins({ machine, name }: ClusterHost, process: FakeProcess): void {
    const { argv: [program, path], env: { SERVICE: service } } = process;
    if (program === "job") return this.#jobBegins(name, process);
    if (service !== undefined) this.#startedAtMs.set(process, this.#nowMs());
    if (program !== clientNode) return;
    const file = machine.disk.find(path);
    const text = file?.kind === "file" ? new TextDecoder().decode(file.bytes) : "";
    this.#read.set(process, text.split("\n").filter((line) => line !== ""));
  }

  /** Checks that a one-time job does not start again after any host has recorded its success. */
  #jobBegins(host: string, { argv, unit }: FakeProcess): void {
    const [, service, instance] = unit?.split(".") ?? [];
    if (argv[1] !== "once") return;
    const texts = this.#cluster.shared.texts(`${servicesPath}/${service}/jobs`);
    for (const [path, text] of Object.entries(texts)) {
      // Skip temporary files, which agents never read.
      if (path.endsWith(".tmp")) continue;
      const { jobs } = specOf(text) as {
        readonly jobs: Record<string, { readonly done?: string }>;
      };
      if (jobs[instance]?.done === undefined) continue;
      this.#find(
        `${service}/${instance} runs again on ${host}: ${path} records that it has succeeded`,
      );
    }
  }

  #observed(service: string, host: string): void {
    const own = this.#specOf(service, host);
    for (const entry of own?.ending ?? []) {
      const key = `${service} ${entry} ${host}`;
      if (!this.#drainingSinceMs.has(key)) this.#drainingSinceMs.set(key, this.#nowMs());
    }
    if (own?.letGo === undefined) return;
    for (const [process, lines] of this.#clientsOn(host)) {
      const { SERVICE, BACKEND: owner = service } = process.env;
      if (SERVICE !== service) continue;
      for (const { name } of this.#cluster.hosts) {
        const gone = (this.#specOf(owner, name)?.ending ?? [])
          .filter((entry) => own.letGo!.includes(owner === service ? entry : `${owner}/${entry}`))
          .map((entry) => replicaName(entry.split("@")[0], name));
        for (const copy of gone.filter((each) => lines.includes(each))) {
          this.#find(
            `${host} has acknowledged the drain of ${owner}/${copy}, and ${process.unit} still uses it`,
          );
        }
      }
    }
  }

  /** Checks only exits caused by SIGTERM, because the agent stops processes with no other signal. */
  #ends({ name: host }: ClusterHost, process: FakeProcess, code: number): void {
    this.#read.delete(process);
    const { argv: [program], env: { SERVICE: service }, unit } = process;
    const hasServed = this.#nowMs() - (this.#startedAtMs.get(process) ?? Infinity) > drainMs;
    this.#startedAtMs.delete(process);
    if (!this.isCalm || program !== "web" || code !== 143 || !hasServed) return;
    const instance = unit!.split(".").at(-1)!;
    // Clients are not restarted for a replica that merely restarts, because that would lengthen the outage.
    if (this.#stays(service, instance, host)) return;
    const copy = replicaName(instance, host);
    const users = this.clientsOf(service)
      .filter(([, lines]) => lines.includes(copy) && lines.length > 1);
    if (users.length === 0) return;
    const told = [...this.#drainingSinceMs].filter(([key]) =>
      key.startsWith(`${service} ${instance}@`) && key.endsWith(` ${host}`)
    ).at(-1);
    const waitedMs = this.#nowMs() - (told?.[1] ?? this.#nowMs());
    // The agent starts the drain timer before it publishes the drain.
    if (waitedMs >= drainMs - 1_000) return;
    const whose = users.map(([{ unit }]) => unit).join();
    this.#find(`${service}/${copy} stops after ${Math.round(waitedMs)} ms while ${whose} uses it`);
  }

  #stays(service: string, instance: string, host: string): boolean {
    const graph = this.#witness.current(service)?.graphs.at(-1);
    return graph?.instances.some((each) =>
      each.id === instance && each.host === host && each.want === "running"
    ) ?? false;
  }

  /** Returns the running clients of a service's web servers, in any service, with the lines that each has read. */
  clientsOf(service: string): [FakeProcess, readonly string[]][] {
    return this.#cluster.hosts.flatMap(({ name }) => this.#clientsOn(name))
      .filter(([{ env }]) => (env.BACKEND ?? env.SERVICE) === service);
  }

  #clientsOn(host: string): [FakeProcess, readonly string[]][] {
    const { machine } = this.#cluster.hosts.find(({ name }) => name === host)!;
    return machine.running().flatMap((process) => {
      const lines = this.#read.get(process);
      return lines ? [[process, lines] as [FakeProcess, readonly string[]]] : [];
    });
  }

  #specOf(service: string, host: string): ObservedCopies | undefined {
    const text = this.#cluster.shared.text(`${servicesPath}/${service}/observed/${host}.yaml`);
    const isTold = text !== undefined && /^ *(letGo|ending):/m.test(text);
    return isTold ? specOf(text) as ObservedCopies : undefined;
  }

  #nowMs(): number {
    return this.#cluster.clock.monotonicMs();
  }

  #find(finding: string): void {
    if (this.findings.length < findingsMax) {
      this.findings.push(`${Math.round(this.#nowMs())} ms: ${finding}`);
    }
  }
}

/**
 * How long a view may still list a stopped replica: the status must be published first, and takes effect a second
 * later.
 */
const viewLateMs = 5_000;

/** Reports stopped replicas that clients' views still list. */
export async function viewFindings(
  { hosts, clock }: SimulatedCluster,
  service: string,
): Promise<string[]> {
  const findings: string[] = [];
  const isThere = (host: string, instance: string) =>
    hosts.some(({ name, machine }) =>
      name === host &&
      machine.running().some(({ unit }) => unit === `khutulun.${service}.${instance}`)
    );
  for (const { machine, agentProcess: life } of hosts) {
    const unit = `khutulun.${service}.${clientNode}-0`;
    if (!life?.agent || !machine.running().some((each) => each.unit === unit)) continue;
    const who = { namespace: "default", service, instance: `${clientNode}-0` };
    const led = async () => {
      const { web = [] } = await life.agent!.mesh.self(who).then(
        ({ to }) => to,
        () => ({}) as never,
      );
      return web.filter(({ host, instance, doubtful }) => !doubtful && !isThere(host, instance))
        .map(({ host, instance }) => replicaName(instance, host));
    };
    const before = await led();
    if (before.length === 0) continue;
    await clock.sleep(viewLateMs);
    const still = new Set(await led());
    findings.push(
      ...before.filter((copy) => still.has(copy))
        .map((copy) => `${unit} is routed to ${copy}, which stopped ${viewLateMs / 1_000} s ago`),
    );
  }
  return findings;
}

interface ObservedCopies {
  readonly ending?: readonly string[];
  readonly letGo?: readonly string[];
}

function specOf(text: string): JsonObject {
  return (parseData(text) as JsonObject).spec as JsonObject;
}
