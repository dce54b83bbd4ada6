/** The directory to which the state moves. Each attempt copies into its own staging directory, which no agent opens. */
import { fail } from "../../base/mod.ts";
import type { StoreContext } from "../files/context.ts";
import { listNames, removeIfThere, removeTree } from "../files/directories.ts";
import { isFileError } from "../files/file_problems.ts";
import { temporaryPath } from "../files/temporary_files.ts";
import { readCluster } from "../shared/cluster_file.ts";

const stagingPrefix = ".incoming-";

export class MoveTarget {
  readonly staging: string;

  constructor(private readonly context: StoreContext, id: string) {
    this.staging = `${context.root}/${stagingPrefix}${id}`;
  }

  /** Fails unless the directory is empty. Returns the staging directories of this cluster's earlier attempts. */
  async requireEmpty(cluster: string): Promise<string[]> {
    const { files, root } = this.context;
    const names = await files.list(root);
    const other = names.find((name) => !/^([.#@]|lost\+found$)/.test(name));
    if (other !== undefined) {
      fail("STATE_MOVE_FAILED", {
        what: `Cannot move the state to "${root}": the directory is not empty`,
        why: names.includes("moved-to")
          ? "It holds a retired copy of the state"
          : `It holds "${other}"`,
        fix: names.includes("moved-to")
          ? "Delete the retired copy, or name an empty directory"
          : "Name an empty directory",
      });
    }
    // `rm -r DIR/*` leaves the record of the move that retired this directory.
    return names.filter((name) => name.startsWith(stagingPrefix + cluster) || name === ".move")
      .map((name) => `${root}/${name}`);
  }

  async prepare(leftovers: readonly string[]): Promise<void> {
    for (const path of leftovers) await removeTree(this.context, path);
    await this.context.files.makeDirectory(this.staging, { mode: 0o700 });
  }

  async isVisible(): Promise<boolean> {
    const { root } = this.context;
    const names = await listNames(this.context, root, { withHidden: true });
    return names.some((name) => `${root}/${name}` === this.staging);
  }

  discard(): Promise<void> {
    return removeTree(this.context, this.staging);
  }

  /** GlusterFS ignores the sync of a directory, but commits all names with the sync of a new file. */
  async sync(): Promise<void> {
    const { files, root } = this.context;
    await files.syncDirectory(root);
    const barrier = temporaryPath(this.context, `${root}/sync`);
    await files.writeNew(barrier, "\n");
    await removeIfThere(this.context, barrier);
  }

  /** Moves the staged entries into place, `cluster.yaml` last. Several hosts may do this at once. */
  async activate(): Promise<void> {
    const { files, root } = this.context;
    const ifDone = (error: unknown): void => {
      if (!isFileError(error, "ENOENT", "ESTALE")) throw error;
    };
    const publish = async (names: readonly string[]): Promise<void> => {
      for (const name of names) {
        await files.rename(`${this.staging}/${name}`, `${root}/${name}`).catch(ifDone);
      }
      await this.sync();
      await files.syncDirectory(this.staging).catch(ifDone);
    };
    if (await this.isVisible()) {
      await publish(
        (await listNames(this.context, this.staging)).filter((name) => name !== "cluster.yaml"),
      );
      await publish(["cluster.yaml"]);
      await files.removeDirectory(this.staging).catch(() => {}); // A leftover is harmless.
    }
    await readCluster(this.context);
  }
}
