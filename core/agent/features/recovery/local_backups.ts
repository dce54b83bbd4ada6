/** The automatic backups on this host's disk: `state-backups/CLUSTER_ID/20261227T013000Z.tar.gz`. */
import { backupNamed, isBackupName, RepositoryCommands } from "../../../backup/mod.ts";
import { formatBytes, message, suggest } from "../../../base/mod.ts";
import { type Files, ifMissing } from "../../../ports/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import { StateSnapshot } from "./state_snapshot.ts";

const ending = ".tar.gz";

export const localBackupsMax = 12;
/** The limit for all archives of a host, and for the state in one backup. */
const totalBytesMax = 500_000_000;
/** The limit is lower on a small disk, because a backup needs up to three times as much while it runs. */
const freeFractionMax = 0.1;

/** Returns the paths of the backups in a directory, newest first. */
export async function listLocalBackups(files: Files, directory: string): Promise<string[]> {
  return (await files.list(directory).catch(ifMissing([])))
    .filter((name) => name.endsWith(ending) && isBackupName(name.slice(0, -ending.length)))
    .reverse().map((name) => `${directory}/${name}`);
}

export class LocalBackups {
  readonly #commands: RepositoryCommands;

  constructor(private readonly context: AgentContext, readonly directory: string) {
    const { options, processes, shutdown: { signal } } = context;
    this.#commands = new RepositoryCommands(directory, {
      processes,
      env: {},
      caches: options.own,
      signal,
    });
  }

  /** Returns the path of the new backup. `isComplete` is false if the uploaded folders did not fit. */
  async create(): Promise<{ readonly path: string; readonly isComplete: boolean }> {
    const { context: { clock, files, store }, directory } = this;
    const work = `${directory}/.partial`;
    const [staging, archive] = [`${work}/state`, `${work}/archive`];
    const path = `${directory}/${backupNamed(clock.nowMs())}${ending}`;
    await this.#run("rm", "-rf", "--", work);
    await files.makeDirectory(staging, { mode: 0o700, parents: true });
    try {
      const free = Number(
        (await this.#run("df", "-B1", "--output=avail", directory)).split("\n")[1],
      );
      const bytesMax = Math.min(totalBytesMax, free * freeFractionMax);
      const snapshot = new StateSnapshot(this.context, staging, bytesMax);
      if (!await snapshot.copyDocuments()) {
        this.#commands.refuse(
          `The state is larger than ${formatBytes(bytesMax)}, the limit on this disk`,
          message(
            "Free disk space, or choose a directory: ",
            suggest("cluster backup schedule DIR"),
          ),
        );
      }
      const isComplete = await snapshot.copyChunks();
      if (!isComplete) await this.#run("rm", "-rf", "--", `${staging}/chunks`);
      // These reads fail if the share was unmounted, so that files seemed to be missing.
      await Promise.all([store.cluster(), files.readText(`${staging}/cluster.yaml`)]);
      await this.#run(
        "nice",
        "tar",
        "--create",
        "--gzip",
        `--file=${archive}`,
        "--force-local",
        `--directory=${staging}`,
        ".",
      );
      await files.setMode(archive, 0o600);
      await files.append(archive, "", { sync: true });
      await files.rename(archive, path);
      await files.syncDirectory(directory);
      await this.#prune(path, bytesMax);
      return { path, isComplete };
    } finally {
      await this.#run("rm", "-rf", "--", work).catch(() => {}); // The next backup tries again.
    }
  }

  async removeAll(): Promise<void> {
    await this.#run("rm", "-rf", "--", this.directory);
  }

  /** Backups dated after `newest` come from a wrong clock. They are deleted, because a restore would prefer them. */
  async #prune(newest: string, bytesMax: number): Promise<void> {
    const { files } = this.context;
    let [count, bytes] = [0, 0];
    for (const path of await listLocalBackups(files, this.directory)) {
      if (path <= newest) [count, bytes] = [count + 1, bytes + (await files.stat(path))!.sizeBytes];
      const isSurplus = path > newest || count > localBackupsMax || bytes > bytesMax;
      if (isSurplus && path !== newest) await files.remove(path);
    }
  }

  #run(...argv: string[]): Promise<string> {
    return this.#commands.run(argv, { isLong: true });
  }
}
