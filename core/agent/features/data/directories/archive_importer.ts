import {
  fail,
  formatServiceRef,
  type Message,
  message,
  suggest,
  toProblem,
} from "../../../../base/mod.ts";
import { StreamWithResult } from "../../../../copy/mod.ts";
import { LongTasks } from "../../../runtime/context/long_tasks.ts";
import type { BackupAnswer, BackupRequest } from "../../../runtime/members/peers.ts";
import { requireService } from "../../../services/state/service_state.ts";
import type { CreatedCopy } from "./set_aside_store.ts";
import { pathOf, serviceOf } from "./copy_of.ts";
import type { DataContext } from "./data_context.ts";
import { requireVolumePath } from "./shared_volumes.ts";
import { findVolume } from "./volume_hosts.ts";

/**
 * Imports a folder or tar file on this host as a set-aside directory, which the normal restore then puts in place. An
 * incomplete import is marked for deletion.
 */
export class ArchiveImporter {
  readonly #context: DataContext;
  readonly #tasks: LongTasks<CreatedCopy>;

  constructor(context: DataContext) {
    this.#context = context;
    this.#tasks = new LongTasks(context.clock);
  }

  /** Starts an import or returns its result. The caller polls with the same `id`. */
  async importArchive(request: BackupRequest): Promise<BackupAnswer> {
    return await this.#tasks.poll(request.id, {
      run: (signal) => this.#import(request, signal),
      drop: ({ copy }) => this.#context.setAsideStore.purge([copy]),
    }) ?? {};
  }

  async #import(
    { ref, directory, from }: BackupRequest,
    signal: AbortSignal,
  ): Promise<CreatedCopy> {
    const { setAsideStore: copies, copying, files, membership, options, store } = this.#context;
    const refuse = (why: string, fix: Message): never =>
      fail("AGENT_DATA_BACKUP", {
        what: `Cannot restore ${directory} from "${from}"`,
        where: { host: options.hostName, subject: directory },
        why,
        fix,
      });
    const info = await files.stat(from).catch(() => undefined);
    if (info === undefined) {
      refuse(
        `There is no such file or folder on host "${options.hostName}"`,
        `Copy it to that host, as with: scp -r ${from} ${options.hostName}:${from}; or name the host ` +
          "that has it with --to HOST, which also moves the instance to that host",
      );
    }
    const state = await requireService(store, ref, membership);
    const volume = findVolume(state, directory);
    const path = volume
      ? await requireVolumePath(this.#context, state, volume)
      : pathOf(serviceOf(state), directory, options.paths.data);
    if ((await copying.mountsAt(path)).isMount) {
      refuse(
        `A file system is mounted at "${path}": it cannot be replaced`,
        message(
          "Stop the service, put the files there by hand, and start it: ",
          suggest(`service stop ${formatServiceRef(ref)}`),
        ),
      );
    }
    const real = await files.realPath(from);
    if (real === path || path.startsWith(`${real}/`)) {
      refuse(
        `That path contains the current data of ${directory}`,
        "Name a folder or a tar file outside the data",
      );
    }
    return await copies.create(ref, directory, { path, from }, async (aside) => {
      await this.#unpack(aside, real, info!.kind === "directory", refuse, signal);
      await this.#checkNames(path, aside, refuse);
    });
  }

  async #unpack(
    aside: string,
    from: string,
    isFolder: boolean,
    refuse: Refuse,
    signal: AbortSignal,
  ): Promise<void> {
    const trees = this.#context.copying.openTrees(signal);
    await trees.check();
    const archive = new StreamWithResult<readonly string[]>(
      isFolder ? trees.archive(from) : trees.readArchive(from),
    );
    const fix = isFolder ? "Check the folder" : `Check the file: tar --list --file ${from}`;
    const warnings = await trees.unpack(aside, archive).catch((error) => {
      signal.throwIfAborted();
      const { what, why } = toProblem(error, "unpack the backup");
      return refuse(why === undefined ? what : `${what}: ${why}`, fix);
    });
    const [first] = [...archive.end ?? [], ...warnings];
    if (first !== undefined) refuse(first, fix);
    await trees.flush(aside);
  }

  /** Refuses an empty backup, and a backup with an extra top folder, in which the program would not find its files. */
  async #checkNames(path: string, aside: string, refuse: Refuse): Promise<void> {
    const { files } = this.#context;
    const names = (await files.list(aside)).filter((name) => name !== "lost+found");
    const name = names.at(0) ?? refuse("The backup is empty", "Name another backup");
    const isFolder = names.length === 1 &&
      (await files.stat(`${aside}/${name}`))?.kind === "directory";
    if (!isFolder) return;
    const currentNames = await files.list(path).catch((): string[] => []);
    if (currentNames.length === 0 || currentNames.includes(name)) return;
    refuse(
      `It contains only the folder "${name}", but the data now has ${
        currentNames.slice(0, 3).join(", ")
      }`,
      "Unpack it, and name the folder that contains the files",
    );
  }
}

type Refuse = (why: string, fix: string) => never;
