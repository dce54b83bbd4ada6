import { shellLine } from "../base/mod.ts";
import type { CommandResult } from "../ports/mod.ts";
import { isBackupName } from "./names.ts";
import {
  type Advice,
  describeLock,
  type Repository,
  type RepositoryCommands,
  type RepositoryLock,
  type RunOptions,
  sortBackups,
  type StoredBackup,
  withoutLogin,
} from "./repository.ts";

const clusterPrefix = "cluster=";
const readConfig = ["cat", "config", "--no-lock"];

interface Snapshot {
  readonly id: string;
  readonly tags?: readonly string[];
}

/**
 * Backups as snapshots of restic, tagged with their series, name and cluster id.
 *
 * Concurrent runs of `restic init` leave stray keys: the password opens them, but they do not decrypt the repository. restic uses the first
 * key that the password opens, so such a repository works only while the storage lists the good key first.
 */
export class ResticRepository implements Repository {
  readonly tool = "restic";
  readonly #commands: RepositoryCommands;
  /** The restic option that selects the good key, if a stray key is listed first. */
  #keyHint: readonly string[] = [];

  constructor(commands: RepositoryCommands) {
    this.#commands = commands;
  }

  async open(): Promise<boolean> {
    const result = await this.#attempt(readConfig);
    if (result.exit === 0) return true;
    if (isAbsent(result)) return false;
    const stray = strayKeyOf(result) ?? this.#commands.refuseFailed("restic", result);
    const { to } = this.#commands;
    const keys = to.startsWith("/") ? await this.#commands.run(["ls", "--", `${to}/keys`]) : "";
    for (const key of linesOf(keys).filter((each) => each !== stray)) {
      this.#keyHint = [`--key-hint=${key}`];
      if ((await this.#attempt(readConfig)).exit === 0) return true;
    }
    this.#commands.refuse(
      `The key ${stray} does not decrypt the repository`,
      `If the repository's folder "keys" has other files, move "keys/${stray}" out of the repository`,
    );
  }

  async create(): Promise<void> {
    await this.#run(["init"]);
  }

  async findLock(): Promise<RepositoryLock | undefined> {
    await this.#run(["unlock"]); // Removes only stale locks.
    // Like a backup, this command takes a shared lock.
    const result = await this.#attempt(["cat", "config"]);
    const lock = this.#lockOf(result);
    if (lock === undefined) this.#commands.outputOf("restic", result);
    return lock;
  }

  async findDamage(): Promise<Advice | undefined> {
    const keys = linesOf(await this.#run(["list", "keys", "--no-lock"]));
    const strays: string[] = [];
    for (const key of keys.length > 1 ? keys : []) {
      const result = await this.#attempt([`--key-hint=${key}`, ...readConfig]);
      if (strayKeyOf(result) === key) strays.push(key);
    }
    if (strays.length === 0) return undefined;
    const removals = strays.map((key) => this.#userCommand("key", "remove", key.slice(0, 12)));
    return {
      why: "A concurrent initialization left a stray key, so restic may fail to open the " +
        "repository or a copy of it",
      fix: `Remove the stray key: ${removals.join(" && ")}`,
    };
  }

  async list(series: string): Promise<StoredBackup[]> {
    return sortBackups((await this.#snapshots([series])).map((each) => storedOf(series, each)));
  }

  async add(stored: StoredBackup, path: string, isLive: boolean): Promise<void> {
    const top = await readTopTags(this.#commands, path);
    const tags = [stored.series, stored.backup, `${clusterPrefix}${stored.cluster}`, ...top];
    await this.#run(
      ["backup", `--tag=${tags.join(",")}`, `--exclude=${path}/lost+found`, "."],
      { cwd: path, source: path, isLong: true, ...(isLive && { changedExit: 3 }) },
    );
  }

  async extract(stored: StoredBackup, path: string): Promise<void> {
    const [found] = await this.#find([stored]);
    if (found === undefined) this.#commands.refuse(`Backup ${stored.backup} was deleted meanwhile`);
    // restic has --sparse since 0.15.
    const sparse = (await this.#run(["restore", "--help"])).match(/--sparse\b/)?.slice(0, 1) ?? [];
    const words = ["restore", "--no-lock", ...sparse, `--target=${path}`, found.id];
    await this.#run(words, { isLong: true });
    await applyTopTags(this.#commands, path, found.tags ?? []);
  }

  async remove(backups: readonly StoredBackup[]): Promise<void> {
    const ids = backups.length === 0 ? [] : (await this.#find(backups)).map(({ id }) => id);
    if (ids.length > 0) await this.#run(["forget", "--prune", ...ids], { isLong: true });
  }

  async #find(backups: readonly StoredBackup[]): Promise<Snapshot[]> {
    const snapshots = await this.#snapshots([...new Set(backups.map(({ series }) => series))]);
    return snapshots.filter((snapshot) =>
      backups.some(({ series, backup, cluster }) => {
        const stored = storedOf(series, snapshot);
        return snapshot.tags?.includes(series) && stored.backup === backup &&
          stored.cluster === cluster;
      })
    );
  }

  async #snapshots(series: readonly string[]): Promise<readonly Snapshot[]> {
    const tags = series.map((each) => `--tag=${each}`);
    return JSON.parse(await this.#run(["snapshots", "--no-lock", "--json", ...tags])) ?? [];
  }

  #lockOf({ exit, stderr }: CommandResult): RepositoryLock | undefined {
    const [, holder] = /already locked (?:exclusively )?by (PID \d+ on \S+)/.exec(stderr) ?? [];
    if (exit === 0 || holder === undefined) return undefined;
    return { holder, unlock: this.#userCommand("unlock", "--remove-all") };
  }

  #userCommand(...words: string[]): string {
    return shellLine(["restic", "-r", withoutLogin(this.#commands.to), ...this.#keyHint, ...words]);
  }

  #attempt(words: readonly string[], options?: RunOptions): Promise<CommandResult> {
    return this.#commands.attempt(["restic", "--quiet", ...this.#keyHint, ...words], options);
  }

  async #run(words: readonly string[], options?: RunOptions): Promise<string> {
    const result = await this.#attempt(words, options);
    const lock = this.#lockOf(result);
    if (lock === undefined) return this.#commands.outputOf("restic", result, options);
    const { why, fix } = describeLock(lock);
    this.#commands.refuse(why, fix);
  }
}

/** Whether the repository is missing. restic before 0.17 prints the same text for network and permission errors. */
function isAbsent({ exit, stderr }: CommandResult): boolean {
  return exit === 10 || stderr.includes("Is there a repository at the following location?") &&
      !/permission denied|access denied|dial tcp|\(40[13]\)/i.test(stderr);
}

function strayKeyOf({ stderr }: CommandResult): string | undefined {
  return /config or key ([0-9a-f]+) is damaged/.exec(stderr)?.[1];
}

function storedOf(series: string, { tags = [] }: Snapshot): StoredBackup {
  const cluster = tags.find((tag) => tag.startsWith(clusterPrefix))?.slice(clusterPrefix.length);
  return { series, backup: tags.find(isBackupName) ?? "", cluster };
}

function linesOf(text: string): string[] {
  return text.split("\n").filter((line) => line !== "");
}

/** restic stores no metadata of the directory that it runs in. Snapshot tags hold that directory's owner, mode and ACLs. */

const ownerTag = /^top=(\d+:\d+):([0-7]+)$/;

/** The value is a compressed tar archive of the directory entry alone. Unlike getfacl, tar is on every host. */
const aclPrefix = "top-acl=";
const aclOptions = ["--numeric-owner", "--xattrs", "--xattrs-include=system.posix_acl_*"];

async function readTopTags(commands: RepositoryCommands, path: string): Promise<string[]> {
  const stat = await commands.run(["stat", "--dereference", "--format=top=%u:%g:%a", path]);
  const archive = (...words: string[]) =>
    commands.run(["tar", "--create", "--no-recursion", ...aclOptions, ...words, "."], {
      cwd: path,
    });
  if (!(await archive("--file=-")).includes("system.posix_acl_")) return [stat.trim()];
  // A command's output is text, so the archive passes through a file. A host makes one backup at a time.
  const { caches } = commands.parts;
  await commands.run(["mkdir", "-p", "-m", "0700", "--", caches]);
  await archive("--gzip", `--file=${caches}/top.tar.gz`);
  const encoded = await commands.run(["base64", "--wrap=0", `${caches}/top.tar.gz`]);
  return [stat.trim(), `${aclPrefix}${encoded}`];
}

/** Call this after the restore, so that the restored files do not inherit the default ACL. */
async function applyTopTags(
  commands: RepositoryCommands,
  path: string,
  tags: readonly string[],
): Promise<void> {
  const acl = tags.find((tag) => tag.startsWith(aclPrefix))?.slice(aclPrefix.length);
  if (acl !== undefined) {
    await commands.run(
      ["tar", "--extract", "--gzip", "--file=-", "--same-permissions", ...aclOptions],
      { cwd: path, stdin: Uint8Array.fromBase64(acl) },
    );
  }
  const [, owner, mode] = tags.map((tag) => ownerTag.exec(tag)).find(Boolean) ?? [];
  if (owner === undefined) return;
  await commands.run(["chown", owner, path]);
  await commands.run(["chmod", mode, path]);
}
