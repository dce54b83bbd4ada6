import { assert, problem, ProblemError } from "../../../../base/mod.ts";
import type { Files, Processes } from "../../../../ports/mod.ts";
import { findUser, type HostUser } from "../../../runtime/context/find_user.ts";
import { letOthersPass } from "../../../runtime/context/let_others_pass.ts";
import type { SecretReader } from "../../../services/state/secrets_read.ts";

/** Whose a file is, and who may read it. */
export interface Reading {
  /** The agent's own user. */
  readonly uid: number;
  /** Another user that the file is given to. */
  readonly owner?: HostUser;
  readonly mode: number;
}

/**
 * Puts files where one workload alone can read them: they are its user's, in a directory that the agent's user alone can change. That
 * user could put a pipe or a device there for us to read, or keep us from taking the files away.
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

  /** Returns whose the files are; nothing where that is the agent's own user. */
  async ownerOf({ user }: SecretReader): Promise<HostUser | undefined> {
    if (user === undefined) return undefined;
    const found = await findUser(this.#processes, user);
    if (found) return found;
    throw new ProblemError(problem("TRUST_SECRET_INVALID", {
      what: `Cannot give a secret to user "${user}"`,
      why: "There is no such user on this host",
      fix: "Create the user (useradd), or run the process as another",
    }));
  }

  /**
   * Makes the directory of an item's files, in one that all items have theirs in, and returns whose it is: the agent's own, also where
   * the workload has another user, who may pass it and not change it.
   *
   * @param root The parent of `above`, if others must be allowed to traverse that too.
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
    const [own, found] = [await files.stat(above), await files.stat(directory)];
    assert(own !== undefined && found !== undefined, "what was made is there");
    if (found.uid !== own.uid) await files.setOwner(directory, own.uid, own.gid);
    else if (mode > found.mode) await this.#close(directory);
    if (found.mode !== mode) await files.setMode(directory, mode);
    if (mode & 0o001) {
      for (const each of root ? [root, above] : [above]) await letOthersPass(files, each);
    }
    return own.uid;
  }

  /** Writes a file that is not there yet as it should be. Returns whether it was. */
  async put(path: string, value: Uint8Array, { uid, owner, mode }: Reading): Promise<boolean> {
    const files = this.#files;
    if (await this.#isThere(path, value, { uid: owner?.uid ?? uid, mode })) return true;
    const at = path.lastIndexOf("/") + 1;
    const aside = `${path.slice(0, at)}.${path.slice(at)}.new`;
    await files.remove(aside).catch(() => {}); // left by one that was cut short
    await files.writeNew(aside, value, { mode: 0o400 });
    if (mode !== 0o400) await files.setMode(aside, mode);
    if (owner) await files.setOwner(aside, owner.uid, owner.gid);
    await files.rename(aside, path);
    return false;
  }

  /** Lets nobody else read files that only their directory has kept from others: those that a container had. */
  async #close(directory: string): Promise<void> {
    const files = this.#files;
    for (const name of await files.list(directory)) {
      const path = `${directory}/${name}`;
      const found = await files.stat(path);
      if (found?.kind === "file" && found.mode !== 0o400) await files.setMode(path, 0o400);
    }
  }

  async #isThere(
    path: string,
    value: Uint8Array,
    { uid, mode }: { readonly uid: number; readonly mode: number },
  ): Promise<boolean> {
    const files = this.#files;
    const found = await files.stat(path);
    if (found?.kind !== "file" || found.uid !== uid || found.mode !== mode) return false;
    if (found.sizeBytes !== value.length) return false;
    const there = await files.readBytes(path);
    return there.length === value.length && there.every((byte, index) => byte === value[index]);
  }
}
