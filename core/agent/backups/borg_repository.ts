import type { Repository, RepositoryCommands, RunOptions, StoredBackup } from "./repository.ts";
import { isBackupName } from "./series.ts";

/** Only one host at a time writes to a repository. */
const lockWait = "--lock-wait=600";

/** Backups as archives of borg 1, named `SERIES.BACKUP`. */
export class BorgRepository implements Repository {
  readonly tool = "borg";
  readonly #commands: RepositoryCommands;

  constructor(commands: RepositoryCommands) {
    this.#commands = commands;
  }

  async prepare(): Promise<void> {
    const commands = this.#commands;
    if ((await commands.attempt(["borg", "list", lockWait, "--last=1"])).exit === 0) return;
    const encryption = commands.parts.env.BORG_PASSPHRASE === undefined ? "none" : "repokey";
    const made = await commands.attempt(["borg", "init", lockWait, `--encryption=${encryption}`]);
    // There is one that cannot be read: listing it says why.
    if (made.stderr.includes("already exists")) await this.#run("list", ["--last=1"]);
    else if (made.exit !== 0) commands.refuseFailed("borg", made);
  }

  async list(series: string): Promise<string[]> {
    const names = (await this.#run("list", ["--short", `--glob-archives=${series}.*`])).split("\n");
    return names.map((name) => name.slice(series.length + 1)).filter(isBackupName).sort();
  }

  async add(stored: StoredBackup, path: string, isLive: boolean): Promise<void> {
    await this.#run("create", ["--numeric-ids", "--exclude=lost+found", nameOf(stored), "."], {
      cwd: path,
      isLong: true,
      ...(isLive && { changedExit: 1 }),
    });
  }

  async extract(stored: StoredBackup, path: string): Promise<void> {
    const words = ["--numeric-ids", "--sparse", nameOf(stored)];
    await this.#run("extract", words, { cwd: path, isLong: true });
  }

  async remove(series: string, backups: readonly string[]): Promise<void> {
    const there = backups.length === 0 ? [] : await this.list(series);
    const gone = there.filter((each) => backups.includes(each));
    for (const backup of gone) {
      await this.#run("delete", [nameOf({ series, backup })], { isLong: true });
    }
    if (gone.length > 0) await this.#run("compact", [], { isLong: true });
  }

  #run(verb: string, words: readonly string[], options?: RunOptions): Promise<string> {
    return this.#commands.run(["borg", verb, lockWait, ...words], options);
  }
}

function nameOf({ series, backup }: StoredBackup): string {
  return `::${series}.${backup}`;
}
