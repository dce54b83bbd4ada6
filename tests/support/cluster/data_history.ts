/**
 * Data continuity checker: wherever an instance moves, it must keep all its acknowledged writes, and must never have
 * two concurrent writers. Only an explicit user command may override this.
 */
import type { DataView } from "../../../core/agent/mod.ts";
import type { FakeProcess, MemoryDisk } from "../../../core/sim/mod.ts";
import type { ClusterHost, SimulatedCluster } from "../../../core/sim/cluster/mod.ts";
import { type AcknowledgedLine, type DataClient, linesName } from "./data_client.ts";

/** A user's request to replace an instance's data with other data or with an empty directory. */
export interface DataReplacement {
  readonly service: string;
  /** For example `data-0`. If absent, the request covers all directories of the service. */
  readonly directory?: string;
  readonly atMs: number;
}

/** A user's request to delete a service's set-aside data. */
interface Purge {
  readonly service: string;
  endMs: number;
}

/** The write history of one instance, across processes and hosts. */
interface Lineage {
  /** The acknowledged lines that the instance must still have. */
  readonly owed: Set<number>;
  /** The data replacements that have taken effect, with their times. */
  readonly taken: Map<DataReplacement, number>;
  latest?: { readonly host: ClusterHost; readonly process: FakeProcess };
}

interface Acknowledged {
  readonly line: AcknowledgedLine;
  readonly atMs: number;
  /** Whether the writer had already been replaced, without its host knowing yet. */
  readonly isLate: boolean;
}

const findingsMax = 20;

export class DataHistory {
  readonly findings: string[] = [];
  readonly #cluster: SimulatedCluster;
  readonly #stays: (service: string) => boolean;
  readonly #lineages = new Map<string, Lineage>();
  readonly #acknowledged = new Map<number, Acknowledged>();
  readonly #choices = new Set<DataReplacement>();
  readonly #purges = new Set<Purge>();

  /** `stays` returns whether a service's data must be preserved. */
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

  /**
   * Records a user's request to replace data. Returns a function that removes the record if the request is rejected.
   */
  recordReplacement(service: string, directory?: string): () => void {
    const choice: DataReplacement = {
      service,
      ...(directory !== undefined && { directory }),
      atMs: this.#nowMs(),
    };
    this.#choices.add(choice);
    return () => void this.#choices.delete(choice);
  }

  /** Records the start of a purge of set-aside data. Returns a function that records its end. */
  recordPurge(service: string): () => void {
    const purge: Purge = { service, endMs: Infinity };
    this.#purges.add(purge);
    return () => void (purge.endMs = this.#nowMs());
  }

  /**
   * Whether the loss of a line is legitimate, because a user replaced the data and then purged the set-aside directory.
   */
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
   * Returns the violations after convergence: instances that lack their acknowledged lines, and lines in directories
   * that `data list` omits.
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
      // If a host lost power before reporting a set-aside directory, that directory is next to the last reported path.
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
      findings.push(
        `the data list omits the directory with lines that ${where} wrote: ${named(numbers)}`,
      );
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

function isMeant(choice: DataReplacement, service: string, path: string): boolean {
  const { directory } = choice;
  return choice.service === service &&
    (directory === undefined || path.endsWith(`.${directory}`));
}

/** Returns the paths of the directories that were set aside from a path. */
function setAsideOf(disk: MemoryDisk, path: string): string[] {
  const slash = path.lastIndexOf("/");
  const [parent, name] = [path.slice(0, slash), path.slice(slash + 1)];
  return disk.list(parent).filter((each) => each.startsWith(`${name}.aside-`))
    .map((each) => `${parent}/${each}`);
}

/** Returns the numbers of the lines in a directory, or an empty set if it has no lines file. */
function linesIn(disk: MemoryDisk, directory: string): ReadonlySet<number> {
  const file = disk.find(`${directory}/${linesName}`);
  if (file?.kind !== "file") return new Set();
  return new Set(new TextDecoder().decode(file.bytes).split("\n").slice(0, -1).map(Number));
}

function without(owed: ReadonlySet<number>, found: ReadonlySet<number>): number[] {
  return [...owed].filter((each) => !found.has(each));
}

/** Maximum number of lines to list in a message. */
const maxListedLines = 3;

function named(lines: readonly number[]): string {
  const more = lines.length > maxListedLines ? ` and ${lines.length - maxListedLines} more` : "";
  return `lines ${lines.slice(0, maxListedLines).join(", ")}${more}`;
}
