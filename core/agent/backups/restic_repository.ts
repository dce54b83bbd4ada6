import type { Repository, RepositoryCommands, RunOptions, StoredBackup } from "./repository.ts";
import { isBackupName } from "./series.ts";

/** Restic keeps nothing of the directory itself that it is run in: a tag has its owner and mode. */
const topTag = /^top=(\d+:\d+):([0-7]+)$/;

interface Snapshot {
  readonly id: string;
  readonly tags: readonly string[];
}

/** Backups as snapshots of restic, tagged with their series and name. */
export class ResticRepository implements Repository {
  readonly tool = "restic";
  readonly #commands: RepositoryCommands;

  constructor(commands: RepositoryCommands) {
    this.#commands = commands;
  }

  async prepare(): Promise<void> {
    const commands = this.#commands;
    // It refuses where there is a repository, whatever has kept that from being read: the next command says what.
    if ((await commands.attempt(["restic", "cat", "config", "--no-lock"])).exit !== 0) {
      await commands.attempt(["restic", "init"]);
    }
    await this.#run(["unlock"]); // only locks of processes that have ended
  }

  async list(series: string): Promise<string[]> {
    const names = (await this.#snapshots(series)).flatMap(({ tags }) => tags.filter(isBackupName));
    return [...new Set(names)].sort();
  }

  async add({ series, backup }: StoredBackup, path: string, isLive: boolean): Promise<void> {
    const top = await this.#commands.run(["stat", "--dereference", "--format=top=%u:%g:%a", path]);
    await this.#run(
      ["backup", `--tag=${series},${backup},${top.trim()}`, `--exclude=${path}/lost+found`, "."],
      { cwd: path, isLong: true, ...(isLive && { changedExit: 3 }) },
    );
  }

  async extract({ series, backup }: StoredBackup, path: string): Promise<void> {
    const found = (await this.#snapshots(series)).find(({ tags }) => tags.includes(backup));
    if (found === undefined) this.#commands.refuse(`Backup ${backup} was deleted meanwhile`);
    await this.#run(["restore", "--no-lock", `--target=${path}`, found.id], { isLong: true });
    const [, owner, mode] = found.tags.map((tag) => topTag.exec(tag)).find(Boolean) ?? [];
    if (owner === undefined) return;
    await this.#commands.run(["chown", owner, path]);
    await this.#commands.run(["chmod", mode, path]);
  }

  async remove(series: string, backups: readonly string[]): Promise<void> {
    if (backups.length === 0) return;
    const ids = (await this.#snapshots(series))
      .filter(({ tags }) => tags.some((tag) => backups.includes(tag))).map(({ id }) => id);
    if (ids.length > 0) await this.#run(["forget", "--prune", ...ids], { isLong: true });
  }

  async #snapshots(series: string): Promise<readonly Snapshot[]> {
    const text = await this.#run(["snapshots", "--no-lock", "--json", `--tag=${series}`]);
    return JSON.parse(text) ?? [];
  }

  #run(words: readonly string[], options?: RunOptions): Promise<string> {
    return this.#commands.run(["restic", "--quiet", ...words], options);
  }
}
