import { tarKeepsAll } from "../../copy/mod.ts";
import type { Repository, RepositoryCommands, StoredBackup } from "./repository.ts";
import { isBackupName } from "./series.ts";

/** Backups as tar files: `TO/SERIES/BACKUP.tar`. */
export class TarRepository implements Repository {
  readonly tool = "tar";
  readonly #commands: RepositoryCommands;

  constructor(commands: RepositoryCommands) {
    this.#commands = commands;
  }

  async prepare(): Promise<void> {}

  async list(series: string): Promise<string[]> {
    const folder = `${this.#commands.to}/${series}`;
    if ((await this.#commands.attempt(["test", "-e", folder])).exit === 1) return [];
    const names = (await this.#commands.run(["ls", "-A", "--", folder])).split("\n");
    return names.flatMap((name) => /^(.+)\.tar$/.exec(name)?.[1] ?? []).filter(isBackupName).sort();
  }

  async add(stored: StoredBackup, path: string, isLive: boolean): Promise<void> {
    const commands = this.#commands;
    const [folder, file] = [`${commands.to}/${stored.series}`, this.#fileOf(stored)];
    await commands.run(["mkdir", "-p", "-m", "0700", "--", folder]);
    await commands.run([
      ...["tar", "--create", `--file=${file}.partial`, "--format=posix", "--sparse"],
      ...[...tarKeepsAll, "--anchored", "--exclude=./lost+found", "."],
    ], { cwd: path, isLong: true, ...(isLive && { changedExit: 1 }) });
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

  async remove(series: string, backups: readonly string[]): Promise<void> {
    const files = backups.map((backup) => this.#fileOf({ series, backup }));
    if (files.length === 0) return;
    await this.#commands.run(["rm", "-f", "--", ...files, ...files.map((at) => `${at}.partial`)]);
  }

  #fileOf({ series, backup }: StoredBackup): string {
    return `${this.#commands.to}/${series}/${backup}.tar`;
  }
}
