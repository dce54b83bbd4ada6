/**
 * Invalidates the completion records of scripts on a disk that was not mounted when their node was removed.
 *
 * A node's script folder has a record, `<operation>.done`, for each operation that has succeeded. A removal cannot delete the folder
 * while its disk is not mounted. If the records counted again later, a new deployment of the node would skip `create`.
 *
 * 1. Before a removal script runs, or the ledger releases the node, the agent lists the folder as stale on its own disk.
 * 2. Before each plugin call and each script, the agent cleans up the listed folders whose disks are mounted again.
 *
 * The agent does this instead of the `script` plugin, because a service keeps the plugin version that it was deployed with.
 */
import { Mutex, type ServiceRef, toProblem } from "../../../../base/mod.ts";
import type { Step } from "../../../../plan/mod.ts";
import { FileError } from "../../../../ports/mod.ts";
import { skipDamaged, type StaleFolderSpec } from "../../../../store/mod.ts";
import type { Controller } from "../../../runtime/controllers/controller.ts";
import type { DataContext } from "./data_context.ts";
import { isDiskMissing, readMounts } from "./read_mounts.ts";
import { asidePath, copyName } from "./set_aside_records.ts";

const idBytes = 6;
const recordSuffix = ".done";

/** The operations that undo the setup of a node or a relationship. */
const removalOperations = ["delete", "remove_source", "remove_target"];

export class StaleScriptFolders {
  readonly #context: DataContext;
  #folders: readonly StaleFolderSpec[] | undefined;
  readonly #mutex = new Mutex();

  constructor(context: DataContext) {
    this.#context = context;
  }

  /** Cleans up once a minute, in case no plugin is called after a disk has returned. */
  controller(): Controller {
    const interval = { beats: 30 };
    return {
      name: "stale-script-folders",
      action: "remove stale script records",
      initialDelay: interval,
      interval,
      reconcile: () => this.cleanUp(),
    };
  }

  /** Call before a step runs. Does nothing unless the step runs a script. */
  async beforeStep(ref: ServiceRef, { item, owns, do: effect }: Step): Promise<void> {
    if (!("exec" in effect)) return;
    for (const path of scriptFoldersIn(owns)) {
      await this.cleanUp();
      await this.#context.disks.remember(path);
      const disk = await this.#context.disks.missing(path);
      if (disk === undefined || disk.isShared) continue;
      if (removalOperations.some((name) => owns.includes(`file:${path}/${name}${recordSuffix}`))) {
        await this.#add({ ...ref, item, path, mount: disk.at });
      }
      await this.#tagReplacement(ref, item, path);
    }
  }

  /** Call before the ledger releases items that were removed. */
  async beforeRelease(ref: ServiceRef, items: readonly string[]): Promise<void> {
    if (items.length === 0) return;
    const { disks, files, own } = this.#context;
    const ledger = await own.ledger.of(ref);
    for (const item of items) {
      const owned = ledger.get(item) ?? [];
      for (const path of scriptFoldersIn(owned)) {
        const disk = await disks.of(path);
        // On a share, the folder may be in use by the host that the node has moved to.
        if (disk === undefined || disk.isShared) continue;
        const folder = { ...ref, item, path, mount: disk.at };
        if (!disk.isMounted) await this.#add({ ...folder, ownedFiles: namesIn(owned, path) });
        // The disk was mounted after the plugin had found no folder to remove.
        else if (await files.stat(path)) await this.#add(folder);
      }
    }
  }

  /** Cleans up the stale folders whose disks are mounted. A failure is logged, and the next call retries. */
  async cleanUp(): Promise<void> {
    if (this.#folders?.length === 0) return;
    const { files, logger } = this.#context;
    await this.#serialize(async (folders) => {
      for (const folder of folders) {
        try {
          if (await isDiskMissing(files, await readMounts(files), folder)) continue;
          await this.#cleanUpFolder(folder);
          // If the disk was unmounted meanwhile, the wrong folder may have been checked.
          if (await isDiskMissing(files, await readMounts(files), folder)) continue;
          await this.#write(this.#folders!.filter((each) => each !== folder));
        } catch (error) {
          const { what, why } = toProblem(error, `remove the stale records in "${folder.path}"`);
          logger.log("warning", what, { why });
        }
      }
    });
  }

  async #cleanUpFolder(folder: StaleFolderSpec): Promise<void> {
    const { setAsideStore: copies, files, host } = this.#context;
    const { namespace, service, item, path, ownedFiles } = folder;
    const info = await files.stat(path);
    if (info?.kind !== "directory") return;
    const names = await files.list(path);
    if (names.includes(tagName(folder))) return;
    for (const name of names) {
      if (name.endsWith(recordSuffix) || ownedFiles?.includes(name)) {
        await files.remove(`${path}/${name}`);
      }
    }
    await files.syncDirectory(path);
    // The removal is not complete, so the plugin still needs the scripts.
    if (ownedFiles === undefined) return;
    // Any remaining file was written by a script, and is data.
    const aside = asidePath(path, copyName(host, path, info.inode));
    if (await copies.setAside({ namespace, service }, item, { path, aside })) {
      await copies.publish();
    }
  }

  /**
   * Tags the folder that replaces a stale folder below the mount point. If an administrator copies the replacement to the disk, its
   * records remain valid.
   */
  async #tagReplacement(ref: ServiceRef, item: string, path: string): Promise<void> {
    const { files, own } = this.#context;
    const stale = this.#folders?.find((each) => each.path === path);
    if (stale === undefined) return;
    const tag = `${path}/${tagName(stale)}`;
    await own.ledger.add(ref, [{ item, resources: [`file:${tag}`] }]);
    try {
      // The disk may have been mounted meanwhile, and the stale folder must not get the tag.
      if (!await this.#context.disks.missing(path)) return;
      await files.writeNew(tag, "");
      if (!await this.#context.disks.missing(path)) await files.remove(tag);
    } catch (error) {
      if (!(error instanceof FileError && ["EEXIST", "ENOENT"].includes(error.code))) throw error;
    }
  }

  /** Lists a folder as stale. A complete removal gets a new id, which also invalidates any earlier replacement of the folder. */
  #add(folder: Omit<StaleFolderSpec, "id">): Promise<void> {
    return this.#serialize(async (folders) => {
      const earlier = folders.find(({ path }) => path === folder.path);
      // A removal script can be retried many times.
      if (earlier !== undefined && folder.ownedFiles === undefined) return;
      const ownedFiles = [...new Set([...earlier?.ownedFiles ?? [], ...folder.ownedFiles ?? []])];
      const id = this.#context.random.bytes(idBytes).toHex();
      const added = { ...folder, id, ...(ownedFiles.length > 0 && { ownedFiles }) };
      await this.#write([...folders.filter((each) => each !== earlier), added]);
    });
  }

  async #write(folders: readonly StaleFolderSpec[]): Promise<void> {
    const document = this.#context.own.staleFolders;
    await (folders.length > 0 ? document.write({ folders }) : document.remove());
    this.#folders = folders;
  }

  #serialize(task: (folders: readonly StaleFolderSpec[]) => Promise<void>): Promise<void> {
    return this.#mutex.run(async () => {
      this.#folders ??= (await this.#context.own.staleFolders.read().catch(skipDamaged))?.folders ??
        [];
      await task(this.#folders);
    });
  }
}

function tagName({ id }: StaleFolderSpec): string {
  return `.replaces-${id}`;
}

/** Returns the directories among an item's resources that hold completion records. */
function scriptFoldersIn(resources: readonly string[]): string[] {
  return resources.filter((each) => each.startsWith("directory:"))
    .map((each) => each.slice("directory:".length))
    .filter((path) => namesIn(resources, path).some((name) => name.endsWith(recordSuffix)));
}

/** Returns the names of the files among an item's resources that are in a directory. */
function namesIn(resources: readonly string[], directory: string): string[] {
  const prefix = `file:${directory}/`;
  return resources.filter((each) => each.startsWith(prefix))
    .map((each) => each.slice(prefix.length));
}
