import { assert, fail } from "../../../../base/mod.ts";
import type { Files, Processes } from "../../../../ports/mod.ts";
import { findUser, type HostUser } from "../../../runtime/context/find_user.ts";
import { allowTraversal } from "../../../runtime/context/allow_traversal.ts";
import type { SecretReader } from "../../../services/state/secrets_read.ts";

/** The owner and mode of a file. */
export interface FilePermissions {
  /** The agent's user. */
  readonly uid: number;
  /** The workload's user, if it differs from the agent's user. */
  readonly owner?: HostUser;
  readonly mode: number;
}

/**
 * Writes files that only one workload can read. The directory belongs to the agent's user, because the workload's user
 * could otherwise plant a pipe or device there, or prevent the removal of the files.
 */
export class ReaderFiles {
  readonly #files: Files;
  readonly #processes: Pick<Processes, "run">;

  constructor(
    { files, processes }: { readonly files: Files; readonly processes: Pick<Processes, "run"> },
  ) {
    this.#files = files;
    this.#processes = processes;
  }

  /** Returns the user that must own the files, or `undefined` for the agent's user. */
  async ownerOf({ user }: SecretReader): Promise<HostUser | undefined> {
    if (user === undefined) return undefined;
    const found = await findUser(this.#processes, user);
    if (found) return found;
    fail("TRUST_SECRET_INVALID", {
      what: `Cannot give a secret to user "${user}"`,
      why: "There is no such user on this host",
      fix: "Create the user (useradd), or run the process as another user",
    });
  }

  /**
   * Creates an item's directory inside `above`, and returns the agent's uid, which owns both.
   *
   * @param root The parent of `above`, if other users must be able to traverse it too.
   */
  async prepare(
    directory: string,
    { root, above, mode }: {
      readonly root?: string;
      readonly above: string;
      readonly mode: number;
    },
  ): Promise<number> {
    const files = this.#files;
    await files.makeDirectory(above, { parents: true, mode: 0o711 });
    await files.makeDirectory(directory, { parents: true, mode });
    const [parent, found] = [await files.stat(above), await files.stat(directory)];
    assert(parent !== undefined && found !== undefined, "the created directories exist");
    if (found.uid !== parent.uid) await files.setOwner(directory, parent.uid, parent.gid);
    else if (mode > found.mode) await this.#makePrivate(directory);
    if (found.mode !== mode) await files.setMode(directory, mode);
    if (mode & 0o001) {
      for (const each of root ? [root, above] : [above]) await allowTraversal(files, each);
    }
    return parent.uid;
  }

  /**
   * Writes a file atomically, unless its content, owner and mode are already correct.
   *
   * @param staging The directory for the temporary file, if a program reads every file of the target's directory.
   */
  async put(
    path: string,
    value: Uint8Array,
    { uid, owner, mode }: FilePermissions,
    staging = path.slice(0, path.lastIndexOf("/")),
  ): Promise<boolean> {
    const files = this.#files;
    if (await this.#isUpToDate(path, value, { uid: owner?.uid ?? uid, mode })) return true;
    const temporary = `${staging}/.${path.slice(path.lastIndexOf("/") + 1)}.new`;
    await files.remove(temporary).catch(() => {}); // left by an interrupted write
    await files.writeNew(temporary, value, { mode: 0o400 });
    if (mode !== 0o400) await files.setMode(temporary, mode);
    if (owner) await files.setOwner(temporary, owner.uid, owner.gid);
    await files.rename(temporary, path);
    return false;
  }

  /** Makes a container's world-readable files private, before their directory is opened to other users. */
  async #makePrivate(directory: string): Promise<void> {
    const files = this.#files;
    for (const name of await files.list(directory)) {
      const path = `${directory}/${name}`;
      const found = await files.stat(path);
      if (found?.kind === "file" && found.mode !== 0o400) await files.setMode(path, 0o400);
    }
  }

  async #isUpToDate(
    path: string,
    value: Uint8Array,
    { uid, mode }: { readonly uid: number; readonly mode: number },
  ): Promise<boolean> {
    const files = this.#files;
    const found = await files.stat(path);
    if (found?.kind !== "file" || found.uid !== uid || found.mode !== mode) return false;
    if (found.sizeBytes !== value.length) return false;
    const content = await files.readBytes(path);
    return content.length === value.length && content.every((byte, index) => byte === value[index]);
  }
}
