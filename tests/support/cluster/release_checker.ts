/** Checks each start of a program in the release simulation. It sees only processes and disks. */
import type { ClusterHost, SimulatedCluster } from "../../../core/sim/cluster/mod.ts";
import type { FakeProcess } from "../../../core/sim/mod.ts";

export class ReleaseChecker {
  readonly findings: string[] = [];
  readonly #migrations: { readonly host: ClusterHost; readonly process: FakeProcess }[] = [];
  /** The host on which each node has written its data, by `NAMESPACE NODE`. */
  readonly #written = new Map<string, string>();

  constructor(cluster: SimulatedCluster, private readonly log: (line: string) => void) {
    for (const host of cluster.hosts) {
      host.machine.onStart((process) => this.#onStart(host, process));
    }
  }

  #onStart(host: ClusterHost, process: FakeProcess): void {
    const { argv, env, unit } = process;
    if (argv[0] === "job") this.#migrations.push({ host, process });
    else if (env.OWNER === undefined) return;
    const start = `${unit} starts on ${host.name} with ${env.VERSION ?? argv[2]}`;
    this.log(start);
    if (argv[0] === "job") return;
    const violation = this.#isMigrated(process)
      ? this.#checkData(host, process)
      : "before its migration has succeeded";
    if (violation !== undefined) this.findings.push(`${start} ${violation}`);
  }

  #isMigrated({ env }: FakeProcess): boolean {
    return this.#migrations.some(({ host, process }) =>
      process.argv.join() === ["job", env.OWNER, env.VERSION].join() &&
      !host.machine.isRunning(process)
    );
  }

  /** The first program writes its namespace into its directory, and every later program must find it there. */
  #checkData({ machine: { disk }, name }: ClusterHost, { env }: FakeProcess): string | undefined {
    if (env.DATA === undefined) return;
    if (disk.find(env.DATA)?.kind !== "directory") return "without its directory";
    const [key, path] = [`${env.OWNER} ${env.NODE}`, `${env.DATA}/owner`];
    const file = disk.find(path);
    if (file?.kind === "file") {
      const owner = new TextDecoder().decode(file.bytes);
      return owner === env.OWNER ? undefined : `on the data of ${owner}`;
    }
    if (this.#written.has(key)) return `without its data, which was on ${this.#written.get(key)}`;
    const created = disk.writeNew(path, new TextEncoder().encode(env.OWNER), 0o600);
    created.syncedBytes = created.bytes;
    disk.syncNames(path);
    this.#written.set(key, name);
  }
}
