/** Keeps other users of the host out of the data directory, and gives each workload access to its own files. */
import { Mutex, quoteTmpfilesPath, SharedRuns } from "../../../../base/mod.ts";
import type { Item } from "../../../../plugin/mod.ts";
import {
  FileError,
  type FileInfo,
  type Files,
  type Logger,
  type Processes,
} from "../../../../ports/mod.ts";
import { type LocalStore, skipDamaged } from "../../../../store/mod.ts";
import { runProbe } from "../../../runtime/context/run_probe.ts";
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
  readonly #grants = new SharedRuns<readonly Item[]>();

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
      await this.#grants.run(items, async () => {
        await this.#directory.admit(await usersOfService(this.#parts, items));
      });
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
      const applied = await own.placements(ref).read().catch(skipDamaged);
      const items = (applied?.items ?? []).map(({ item }) => item as unknown as UserItem);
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
      this.#parts.logger.log("warning", "Cannot set the permissions of the data directory", {
        why: error.message,
      });
    }
  }
}

type DataDirectoryParts = DataAccessParts & { readonly allUsers: () => Promise<HostUsers> };

const closedMode = 0o700;
/** With an ACL, the group bits show its mask. */
const aclMode = 0o710;
/** The fallback: every user can open a path, but cannot list the directory. */
const traversableMode = 0o711;

const toolMsMax = 10_000;

/**
 * Access to the data directory, the parent of all default directories and instance files.
 *
 * The directories below it keep the modes that templates and images give them, and their names are predictable. So the parent is
 * closed to other users, and an access control list (ACL) lets the users of workloads traverse it. Entries are only added: an
 * ejected service or an administrator may rely on one.
 */
class DataDirectory {
  readonly #parts: DataDirectoryParts;
  /** Identifies the directory after the last change, to detect a newly mounted disk or a manual change of the mode. */
  #stamp = "";
  #admitted = new Set<number>();
  #isTraversable = false;
  readonly #mutex = new Mutex();

  constructor(parts: DataDirectoryParts) {
    this.#parts = parts;
  }

  /** Closes the directory if it is open, and lets these users traverse it. */
  admit(users: HostUsers): Promise<void> {
    return this.#mutex.run(() => this.#admit(users));
  }

  async #admit(users: HostUsers): Promise<void> {
    const { files, allUsers } = this.#parts;
    if (await files.stat(this.#parts.path) === undefined) return;
    const path = await files.realPath(this.#parts.path);
    const before = (await files.stat(path))!;
    let wanted = users;
    if (stampOf(before) !== this.#stamp) {
      this.#admitted = new Set();
      this.#isTraversable = false;
      if (isOpen(before)) wanted = union(users, await allUsers());
    }
    if (this.#isTraversable) return;
    const uids = wanted === "any" ? wanted : wanted.filter((uid) => !this.#admitted.has(uid));
    if (uids === "any") await this.#leaveTraversable(path, "A workload has a dynamic user");
    else if (uids.length === 0) {
      if (isOpen(before)) await files.setMode(path, closedMode);
    } else if (await this.#extendAcl(path, uids)) {
      for (const uid of uids) this.#admitted.add(uid);
    } else {
      await this.#leaveTraversable(path, "Neither setfacl nor systemd-tmpfiles can set its ACL");
    }
    this.#stamp = stampOf((await files.stat(path))!);
  }

  /** Adds the users and removes the access of all others in one change, so that no running workload is locked out in between. */
  async #extendAcl(path: string, uids: readonly number[]): Promise<boolean> {
    const { files, processes } = this.#parts;
    const acl = [...uids.map((uid) => `u:${uid}:--x`), "g::---", "m::--x", "o::---"].join(",");
    const quoted = quoteTmpfilesPath(path);
    const commands = [
      { argv: ["setfacl", "-m", acl, "--", path] },
      // Minimal installations lack setfacl. This tool exits with 0 even if the file system has no ACLs.
      { argv: ["systemd-tmpfiles", "--create", "-"], stdin: `a+ ${quoted} - - - - ${acl}\n` },
    ];
    for (const command of commands) {
      const { exit } = await runProbe(processes, { ...command, timeoutMs: toolMsMax });
      const mode = (await files.stat(path))?.mode ?? 0;
      if (exit === 0 && (mode & 0o777) === aclMode) return true;
    }
    return false;
  }

  async #leaveTraversable(path: string, why: string): Promise<void> {
    await this.#parts.files.setMode(path, traversableMode);
    this.#isTraversable = true;
    this.#parts.logger.log("warning", "Other users can open files in the data directory", {
      path,
      why,
    });
  }
}

function isOpen({ mode }: FileInfo): boolean {
  return (mode & 0o007) !== 0;
}

function stampOf({ device, inode, mode }: FileInfo): string {
  return `${device} ${inode} ${mode}`;
}

function union(a: HostUsers, b: HostUsers): HostUsers {
  return a === "any" || b === "any" ? "any" : [...new Set([...a, ...b])];
}
