/**
 * Simulates programs that write to their data directories, and an external client that records the acknowledged writes.
 */
import type { DiskFile, FakeProcess, MemoryDisk } from "../../../core/sim/mod.ts";
import type { ClusterHost, SimulatedCluster } from "../../../core/sim/cluster/mod.ts";

/** A line whose write a program has acknowledged, and which must therefore never be lost. */
export interface AcknowledgedLine {
  readonly host: string;
  readonly service: string;
  readonly instance: string;
  /** The directory's path at the time of the write. */
  readonly directory: string;
  /** Unique across all lines. */
  readonly number: number;
}

/** The file in each directory that programs append to. */
export const linesName = "lines";

/** Interval between a program's writes, long enough not to slow down the simulation. */
const everyMs = 4_000;

/** A program's open file, and the line that has not been synced yet. */
interface OpenFile {
  readonly file: DiskFile;
  readonly line?: AcknowledgedLine;
}

/**
 * Makes every process with a `DATA` variable write to that directory like a database: append a line, sync the file,
 * then acknowledge the line. The last line appended before a process exits is never acknowledged.
 *
 * The file stays open, so writes follow the directory if it is renamed.
 */
export class DataClient {
  readonly acknowledged: AcknowledgedLine[] = [];
  /** Called for each acknowledged line, with the process that wrote it. */
  onAcknowledged?: (line: AcknowledgedLine, process: FakeProcess) => void;
  readonly #cluster: SimulatedCluster;
  readonly #open = new WeakMap<FakeProcess, OpenFile>();
  #lines = 0;

  constructor(cluster: SimulatedCluster) {
    this.#cluster = cluster;
    this.#goOnLater();
  }

  #goOnLater(): void {
    this.#cluster.clock.schedule(everyMs, () => {
      for (const host of this.#cluster.hosts) {
        if (!host.isPowered || host.clock.isFrozen) continue;
        for (const process of host.machine.running()) this.#write(host, process);
      }
      this.#goOnLater();
    });
  }

  #write({ name, machine }: ClusterHost, process: FakeProcess): void {
    const { DATA: directory, SERVICE: service } = process.env;
    if (directory === undefined) return;
    const open = this.#open.get(process);
    const file = open?.file ?? openLines(machine.disk, directory);
    if (!file) return;
    if (open?.line) {
      file.syncedBytes = file.bytes; // safe to share: the buffer is replaced, never mutated
      this.acknowledged.push(open.line);
      this.onAcknowledged?.(open.line, process);
    }
    const number = ++this.#lines;
    file.bytes = joined(file.bytes, new TextEncoder().encode(`${number}\n`));
    const instance = process.unit?.split(".").at(-1) ?? "";
    const line = { host: name, service, instance, directory, number };
    this.#open.set(process, { file, line });
  }
}

/** Opens or creates the lines file in a directory. Returns `undefined` if the directory does not exist. */
function openLines(disk: MemoryDisk, directory: string): DiskFile | undefined {
  if (disk.find(directory)?.kind !== "directory") return undefined;
  const path = `${directory}/${linesName}`;
  const file = disk.find(path) ?? disk.writeNew(path, new Uint8Array(), 0o600);
  disk.syncNames(path);
  return file.kind === "file" ? file : undefined;
}

function joined(one: Uint8Array, other: Uint8Array): Uint8Array {
  const both = new Uint8Array(one.length + other.length);
  both.set(one);
  both.set(other, one.length);
  return both;
}
