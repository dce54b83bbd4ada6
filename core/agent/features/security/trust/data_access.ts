/** Keeps other users of the host out of the data directory, and gives each workload access to its own files. */
import type { Item } from "../../../../plugin/mod.ts";
import { FileError, type Files, type Logger, type Processes } from "../../../../ports/mod.ts";
import { type LocalStore, skipDamaged } from "../../../../store/mod.ts";
import { DataDirectory } from "./data_directory.ts";
import { restrictInstanceFiles, setArtifactModes } from "./instance_files.ts";
import { type HostUsers, runningUsers, type UserItem, usersOfService } from "./workload_users.ts";

export interface DataAccessParts {
  readonly files: Files;
  readonly processes: Pick<Processes, "run">;
  readonly logger: Logger;
  readonly own: Pick<LocalStore, "ledger" | "placements">;
  readonly mode: "system" | "user";
  /** The data directory. */
  readonly path: string;
}

export class DataAccess {
  readonly #parts: DataAccessParts;
  readonly #directory: DataDirectory;

  constructor(parts: DataAccessParts) {
    this.#parts = parts;
    this.#directory = new DataDirectory({ ...parts, allUsers: () => this.#allUsers() });
  }

  /** Creates the data directory, or closes the one that an earlier version left open. */
  open(): Promise<void> {
    const { files, path } = this.#parts;
    return this.#logFailure(async () => {
      await files.makeDirectory(path, { parents: true });
      await this.#directory.admit([]);
    });
  }

  /**
   * Gives an item access to its files. It runs after each write and before each start, because an earlier step may have created
   * the item's user.
   *
   * @param items All items of the service on this host.
   */
  async grant(id: string, items: readonly Item[]): Promise<void> {
    const item = items.find((each) => each.id === id && each.want !== "absent");
    // In user mode, all workloads run as the agent's user.
    if (item === undefined || this.#parts.mode === "user") return;
    await this.#logFailure(async () => {
      await restrictInstanceFiles(this.#parts, this.#parts.path, item, items);
      await this.#directory.admit(await usersOfService(this.#parts, items));
    });
  }

  /** Applies a changed `mode` to files that exist already. That needs no step, because their content stays the same. */
  async updateModes(items: readonly Item[]): Promise<void> {
    for (const item of items) {
      await this.#logFailure(() => setArtifactModes(this.#parts, item, { setsOwners: false }));
    }
  }

  async #allUsers(): Promise<HostUsers> {
    const { files, mode, own, path } = this.#parts;
    if (mode === "user" || (await files.list(path)).length === 0) return [];
    const uids = new Set(await runningUsers(this.#parts));
    for (const ref of await own.ledger.services()) {
      const made = await own.placements(ref).read().catch(skipDamaged);
      const items = (made?.items ?? []).map(({ item }) => item as unknown as UserItem);
      const users = await usersOfService(this.#parts, items);
      if (users === "any") return users;
      for (const uid of users) uids.add(uid);
    }
    return [...uids];
  }

  /** A full, failing or read-only disk must not stop the agent or a restart. Steps that need the disk report their own errors. */
  async #logFailure(work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      this.#parts.logger.log("warning", "Cannot set the access to the data directory", {
        why: error.message,
      });
    }
  }
}
