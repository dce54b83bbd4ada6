import { tarKeepsAll } from "../copy/mod.ts";
import {
  type Repository,
  type RepositoryCommands,
  sortBackups,
  type StoredBackup,
} from "./repository.ts";

/** Backups as tar files: `TO/SERIES/BACKUP.tar`. The file `BACKUP.cluster` has the cluster id. */
export class TarRepository implements Repository {
  readonly tool = "tar";
  readonly #commands: RepositoryCommands;

  constructor(commands: RepositoryCommands) {
    this.#commands = commands;
  }

  /** An empty folder does not count as a repository. */
  async open(): Promise<boolean> {
    const names = await this.#commands.run(["ls", "-A", "--", `${this.#commands.to}/`]);
    return names.split("\n").some((name) => name !== "" && name !== "lost+found");
  }

  async create(): Promise<void> {}

  findLock(): Promise<undefined> {
    return Promise.resolve(undefined);
  }

  async list(series: string): Promise<StoredBackup[]> {
    const { names, clusters } = await this.#readFolder(series);
    const backups = names.flatMap((name) => /^(.+)\.tar$/.exec(name)?.[1] ?? []);
    return sortBackups(
      backups.map((backup) => ({ series, backup, cluster: clusters.get(backup) })),
    );
  }

  async add(stored: StoredBackup, path: string, isLive: boolean): Promise<void> {
    const commands = this.#commands;
    const [folder, file] = [`${commands.to}/${stored.series}`, this.#fileOf(stored)];
    await commands.run(["mkdir", "-p", "-m", "0700", "--", folder]);
    // The exclusive create fails if another cluster has chosen the same name.
    await commands.run(["dd", `of=${this.#fileOf(stored, "cluster")}`, "conv=excl,fsync"], {
      stdin: `${stored.cluster}\n`,
    });
    await commands.run([
      ...["tar", "--create", `--file=${file}.partial`, "--format=posix", "--sparse"],
      ...[...tarKeepsAll, "--anchored", "--exclude=./lost+found", "."],
    ], { cwd: path, source: path, isLong: true, ...(isLive && { changedExit: 1 }) });
    await commands.run(["sync", "--", `${file}.partial`], { isLong: true });
    await commands.run(["mv", "--", `${file}.partial`, file]);
    await commands.run(["sync", "--", folder]);
  }

  async extract(stored: StoredBackup, path: string): Promise<void> {
    await this.#commands.run([
      ...["tar", "--extract", `--file=${this.#fileOf(stored)}`, ...tarKeepsAll],
      ...["--same-permissions", "--delay-directory-restore"],
    ], { cwd: path, isLong: true });
  }

  async remove(backups: readonly StoredBackup[]): Promise<void> {
    for (const [series, wanted] of Map.groupBy(backups, ({ series }) => series)) {
      const { clusters } = await this.#readFolder(series);
      for (
        const stored of wanted.filter(({ backup, cluster }) => clusters.get(backup) === cluster)
      ) {
        const files = ["tar", "tar.partial", "cluster"].map((end) => this.#fileOf(stored, end));
        await this.#commands.run(["rm", "-f", "--", ...files]);
      }
    }
  }

  /** Returns the file names of a series, and the cluster id of each backup. */
  async #readFolder(
    series: string,
  ): Promise<
    { readonly names: readonly string[]; readonly clusters: ReadonlyMap<string, string> }
  > {
    const commands = this.#commands;
    const folder = `${commands.to}/${series}`;
    if ((await commands.attempt(["test", "-e", folder])).exit === 1) {
      return { names: [], clusters: new Map() };
    }
    const names = (await commands.run(["ls", "-A", "--", folder])).split("\n");
    const found = await commands.attempt(["grep", "-r", "--include=*.cluster", ".", "--", folder]);
    // Exit code 1 means that no line matched.
    const lines = found.exit === 1 ? "" : commands.outputOf("grep", found);
    const matches = lines.matchAll(/(\w+)\.cluster:(\S+)$/gm);
    return { names, clusters: new Map(matches.map(([, backup, id]) => [backup, id])) };
  }

  #fileOf({ series, backup }: StoredBackup, extension = "tar"): string {
    return `${this.#commands.to}/${series}/${backup}.${extension}`;
  }
}
