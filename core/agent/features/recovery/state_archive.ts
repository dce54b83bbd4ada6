/** Backups of the shared state as archives: `DIRECTORY/CLUSTER.HOST.20261227T013000Z.tar.gz`. gzip adds a checksum. */
import { isShared, mountAt } from "../../../store/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import {
  backupNamed,
  checkMounted,
  isBackupName,
  RepositoryCommands,
} from "../../../backup/mod.ts";

const ending = ".tar.gz";

/** On NFS, tar fails with "Stale file handle" if another host replaces the file that it is reading. */
const attemptsMax = 3;

/**
 * A heartbeat is useless in a backup, and reading it would make its host wait for this host's NFS delegation. Stored images
 * are large, and their hosts publish them again after a restore. The other entries belong to the file server.
 */
const excluded = [
  "./hosts/*/heartbeat",
  "./namespaces/*/service/*/images",
  "./.?*",
  "./lost+found",
  "./#*",
  "./@*",
];

export class StateArchives {
  readonly #prefix: string;

  private constructor(
    private readonly context: AgentContext,
    private readonly commands: RepositoryCommands,
  ) {
    this.#prefix = `${context.cluster.name}.${context.host}.`.replaceAll(/[^\w.-]/g, "_");
  }

  /** Fails unless the directory can hold backups that survive the loss of the state. */
  static async open(
    context: AgentContext,
    directory: string,
    signal: AbortSignal,
  ): Promise<StateArchives> {
    const { files, host, options, processes } = context;
    const parts = { processes, env: {}, caches: options.own, signal };
    const commands: RepositoryCommands = new RepositoryCommands(directory, parts);
    const { exit } = await commands.attempt(["test", "-d", `${directory}/.`]);
    await checkMounted(commands);
    if (exit !== 0) commands.refuse(`Host "${host}" has no such directory`, "Create or mount it");
    const [to, state] = (await commands.run(["realpath", "-z", "--", directory, options.state]))
      .split("\0");
    const [mount, share] = [await mountAt(files, to), await mountAt(files, state)];
    if (`${to}/`.startsWith(`${state}/`) || share && isShared(share) && mount?.at === share.at) {
      const fix = "Choose a directory on this host's disk, or on another server";
      commands.refuse("The backups would be lost together with the state", fix);
    }
    return new StateArchives(context, commands);
  }

  /** Returns the path of the new backup. */
  async create(): Promise<string> {
    const { clock, options } = this.context;
    const commands = this.commands;
    const taken = await this.#list();
    const nextPath = (): string =>
      `${commands.to}/${this.#prefix}${backupNamed(clock.nowMs())}${ending}`;
    while (taken.includes(nextPath())) await clock.sleep(1_000, commands.parts.signal);
    const [path, partial] = [nextPath(), `${commands.to}/${this.#prefix}partial`];
    // In this order, the hosts' sequence numbers are read before the services that they refer to.
    const tar = [
      ...["tar", "--create", `--file=${partial}`, `--directory=${options.state}`, "--sort=name"],
      ...["--gzip", "--anchored", "--no-wildcards-match-slash"],
      ...[...excluded.map((each) => `--exclude=${each}`), "."],
    ];
    try {
      await commands.run(["install", "-m", "0600", "--", "/dev/null", partial]);
      const run = { isLong: true, changedExit: 1 };
      let result = await commands.attempt(tar, run);
      for (let attempt = 1; result.exit === 2 && attempt < attemptsMax; attempt++) {
        result = await commands.attempt(tar, run);
      }
      commands.outputOf("tar", result, run);
      // This fails if the share was unmounted, and tar has read the empty mount point.
      await commands.run(["tar", "--list", `--file=${partial}`, "./cluster.yaml"], {
        isLong: true,
      });
      await commands.run(["sync", "--", partial], { isLong: true });
      await commands.run(["mv", "--", partial, path]);
    } catch (error) {
      await commands.attempt(["rm", "-f", "--", partial]).catch(() => {});
      throw error;
    }
    await commands.run(["sync", "--", commands.to]);
    return path;
  }

  /** Deletes this host's oldest backups. Backups dated after `newest` come from a wrong clock, and count as oldest. */
  async prune(newest: string, keep: number): Promise<void> {
    const all = await this.#list();
    const byAge = [...all.filter((each) => each > newest), ...all.filter((each) => each <= newest)];
    const surplus = byAge.slice(0, -keep);
    if (surplus.length > 0) await this.commands.run(["rm", "-f", "--", ...surplus]);
  }

  async #list(): Promise<string[]> {
    const { to } = this.commands;
    const names = (await this.commands.run(["ls", "-A", "--", `${to}/`])).split("\n");
    return names.filter((name) =>
      name.startsWith(this.#prefix) && name.endsWith(ending) &&
      isBackupName(name.slice(this.#prefix.length, -ending.length))
    ).sort().map((name) => `${to}/${name}`);
  }
}
