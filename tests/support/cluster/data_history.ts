/**
 * What must hold of data wherever its program goes: it goes on with all that it had acknowledged, and never beside another one.
 * Only a person may have it otherwise, by a command that says so.
 */
import type { DataView } from "../../../core/agent/mod.ts";
import type { FakeProcess, MemoryDisk } from "../../../core/sim/mod.ts";
import type { ClusterHost, SimulatedCluster } from "../../../core/sim/cluster/mod.ts";
import { type AcknowledgedLine, type DataClient, linesName } from "./data_client.ts";

/** Somebody has asked for other data, or none, in the place of what a program has. */
export interface Choice {
  readonly service: string;
  /** `data-0`; all of the service where absent. */
  readonly directory?: string;
  readonly atMs: number;
}

/** Somebody has asked to delete what is set aside of a service. */
interface Purge {
  readonly service: string;
  endMs: number;
}

/** What an instance has written, by whatever process, on whatever host. */
interface Lineage {
  /** The acknowledged lines that it has to go on with. */
  readonly owed: Set<number>;
  /** Choices that have had their effect, and when. */
  readonly taken: Map<Choice, number>;
  latest?: { readonly host: ClusterHost; readonly process: FakeProcess };
}

interface Acknowledged {
  readonly line: AcknowledgedLine;
  readonly atMs: number;
  /** Another program had taken the place of this one, whose host had not heard of that yet. */
  readonly isLate: boolean;
}

const findingsMax = 20;

export class DataHistory {
  readonly findings: string[] = [];
  readonly #cluster: SimulatedCluster;
  readonly #stays: (service: string) => boolean;
  readonly #lineages = new Map<string, Lineage>();
  readonly #acknowledged = new Map<number, Acknowledged>();
  readonly #choices = new Set<Choice>();
  readonly #purges = new Set<Purge>();

  /** `stays` tells whether what a service writes is to stay with it. */
  constructor(cluster: SimulatedCluster, client: DataClient, stays: (service: string) => boolean) {
    this.#cluster = cluster;
    this.#stays = stays;
    for (const host of cluster.hosts) {
      host.machine.onStart((process) => this.#begins(host, process));
    }
    client.onAcknowledged = (line, process) => {
      if (!stays(line.service)) return;
      const lineage = this.#of(line.service, line.instance);
      const isLate = lineage.latest?.process !== process;
      this.#acknowledged.set(line.number, { line, atMs: this.#nowMs(), isLate });
      if (!isLate) lineage.owed.add(line.number);
    };
  }

  /** Notes what a person asks for. Returns what takes it back: it was refused. */
  chooses(service: string, directory?: string): () => void {
    const choice: Choice = {
      service,
      ...(directory !== undefined && { directory }),
      atMs: this.#nowMs(),
    };
    this.#choices.add(choice);
    return () => void this.#choices.delete(choice);
  }

  /** Notes that somebody deletes what is set aside. Returns what says that this has ended. */
  purges(service: string): () => void {
    const purge: Purge = { service, endMs: Infinity };
    this.#purges.add(purge);
    return () => void (purge.endMs = this.#nowMs());
  }

  /** Whether a line may be gone for good: somebody had chosen other data, and deleted what was set aside. */
  mayBeGone({ service, instance, directory, number }: AcknowledgedLine): boolean {
    if (!this.#stays(service)) return true;
    const written = this.#acknowledged.get(number)!;
    const { taken } = this.#of(service, instance);
    const left = [...this.#choices].filter((each) =>
      isMeant(each, service, directory) &&
      (written.isLate || (taken.get(each) ?? Infinity) >= written.atMs)
    );
    return [...this.#purges].some((purge) =>
      purge.service === service && left.some(({ atMs }) => purge.endMs >= atMs)
    );
  }

  /**
   * Names what is not as it has to be once all is settled: programs without their lines, and lines that no list of the data
   * leads to.
   */
  settled(views: readonly DataView[]): string[] {
    const findings: string[] = [];
    for (const [name, { latest, owed }] of this.#lineages) {
      if (!latest?.host.machine.isRunning(latest.process)) continue;
      const missing = without(owed, linesIn(latest.host.machine.disk, latest.process.env.DATA));
      if (missing.length > 0) findings.push(`${name} runs without ${named(missing)}`);
    }
    const listed = new Set<number>();
    for (const { host, path } of views) {
      const { machine: { disk }, isPowered } = this.#cluster.hosts.find(({ name }) =>
        name === host
      )!;
      if (path === undefined) continue;
      // A host that loses its power before it can tell what it has set aside has that beside the path that it told last.
      const places = isPowered ? [path] : [path, ...setAsideOf(disk, path)];
      for (const place of places) for (const line of linesIn(disk, place)) listed.add(line);
    }
    const lost = Map.groupBy(
      [...this.#acknowledged.values()].map(({ line }) => line)
        .filter((line) => !listed.has(line.number) && !this.mayBeGone(line)),
      ({ service, instance, host }) => `${service}/${instance} on ${host}`,
    );
    for (const [where, lines] of lost) {
      const numbers = lines.map(({ number }) => number);
      findings.push(`no list of the data leads to what ${where} wrote: ${named(numbers)}`);
    }
    return findings;
  }

  #begins(host: ClusterHost, process: FakeProcess): void {
    const { DATA: directory, SERVICE: service } = process.env;
    if (directory === undefined || !this.#stays(service)) return;
    const instance = process.unit!.split(".").at(-1)!;
    const lineage = this.#of(service, instance);
    const where = `${service}/${instance} on ${host.name}`;
    const open = [...this.#choices].filter((each) =>
      isMeant(each, service, directory) && !lineage.taken.has(each)
    );
    const { latest } = lineage;
    const isTwice = latest !== undefined && latest.host !== host && latest.host.isPowered &&
      latest.host.machine.isRunning(latest.process);
    if (isTwice && open.length === 0) {
      this.#find(`${where} is started while it writes to its data on ${latest.host.name}`);
    }
    const found = linesIn(host.machine.disk, directory);
    const missing = without(lineage.owed, found);
    if (missing.length > 0) {
      if (open.length === 0) this.#find(`${where} is started without ${named(missing)}`);
      else lineage.taken.set(open[0], this.#nowMs());
      lineage.owed.clear();
      for (const line of found) if (this.#acknowledged.has(line)) lineage.owed.add(line);
    }
    if (!host.machine.dataDisk!.isMounted) {
      this.#find(`${where} is started while its data disk is not mounted`);
    }
    lineage.latest = { host, process };
  }

  #of(service: string, instance: string): Lineage {
    const name = `${service}/${instance}`;
    const lineage = this.#lineages.get(name) ?? { owed: new Set(), taken: new Map() };
    this.#lineages.set(name, lineage);
    return lineage;
  }

  #nowMs(): number {
    return this.#cluster.clock.monotonicMs();
  }

  #find(finding: string): void {
    if (this.findings.length >= findingsMax) return;
    this.findings.push(`${Math.round(this.#nowMs())} ms: ${finding}`);
  }
}

function isMeant(choice: Choice, service: string, path: string): boolean {
  const { directory } = choice;
  return choice.service === service &&
    (directory === undefined || path.endsWith(`.${directory}`));
}

/** Returns the paths of what was set aside of a path. */
function setAsideOf(disk: MemoryDisk, path: string): string[] {
  const slash = path.lastIndexOf("/");
  const [parent, name] = [path.slice(0, slash), path.slice(slash + 1)];
  return disk.list(parent).filter((each) => each.startsWith(`${name}.aside-`))
    .map((each) => `${parent}/${each}`);
}

/** Returns the numbers of the lines in a directory; none where there is no such file. */
function linesIn(disk: MemoryDisk, directory: string): ReadonlySet<number> {
  const file = disk.find(`${directory}/${linesName}`);
  if (file?.kind !== "file") return new Set();
  return new Set(new TextDecoder().decode(file.bytes).split("\n").slice(0, -1).map(Number));
}

function without(owed: ReadonlySet<number>, found: ReadonlySet<number>): number[] {
  return [...owed].filter((each) => !found.has(each));
}

/** How many lines are named. */
const namedMax = 3;

function named(lines: readonly number[]): string {
  const more = lines.length > namedMax ? ` and ${lines.length - namedMax} more` : "";
  return `lines ${lines.slice(0, namedMax).join(", ")}${more}`;
}
