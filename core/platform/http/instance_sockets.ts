import { fail } from "../../base/mod.ts";

/** Handles a request from the instance that owns the socket. */
type Handle = (request: Request) => Promise<Response>;

interface Owner {
  readonly uid: number;
  readonly gid: number;
}

/**
 * Serves HTTP on one Unix socket per local instance. Each socket has its own directory, so that a container can mount
 * the directory and find the new socket after the agent restarts.
 */
export class InstanceSockets {
  readonly #open = new Map<string, OpenSocket>();

  /**
   * Listens on a socket that only `owner` can open, by default this process's user. With `all`, any process that can
   * reach the socket's directory can connect, and the parent directory is private. An existing socket is replaced
   * unless its key and owner are unchanged.
   */
  async open(path: string, key: string, handle: Handle, owner?: Owner | "all"): Promise<void> {
    const fullKey = `${key} ${owner === "all" ? owner : owner?.uid}`;
    const existing = this.#open.get(path);
    if (existing?.key === fullKey && socketExists(path)) return;
    await this.#end(path);
    const directory = directoryOf(path);
    try {
      // Keep the directory private until the socket has its owner.
      makeDirectory(owner === "all" ? directoryOf(directory) : directory, 0o700);
      if (owner === "all") makeDirectory(directory, 0o755);
      const end = new AbortController();
      const server = Deno.serve({ path, signal: end.signal, onListen() {} }, handle);
      this.#open.set(path, { key: fullKey, server, end });
      Deno.chmodSync(path, owner === "all" ? 0o666 : 0o600);
      if (!owner || owner === "all") return;
      Deno.chownSync(path, owner.uid, owner.gid);
      for (const each of [directory, directoryOf(directory), directoryOf(directoryOf(directory))]) {
        allowTraversal(each);
      }
    } catch (error) {
      await this.#end(path);
      fail("MESH_SOCKET", {
        what: `Cannot open the socket "${path}"`,
        why: (error as Error).message,
        fix: "Check the directory that it is in, and its file system",
      });
    }
  }

  /**
   * Removes a socket, or a directory with all its sockets, and closes their connections. A missing path is not an
   * error.
   */
  async close(path: string): Promise<void> {
    const below = [...this.#open.keys()].filter((each) => each.startsWith(`${path}/`));
    for (const each of [...below, path]) await this.#end(each);
  }

  /**
   * Removes the path and closes its connections. The parent directory is kept, because a container may have mounted it.
   */
  async #end(path: string): Promise<void> {
    const existing = this.#open.get(path);
    this.#open.delete(path);
    removeIfExists(path);
    existing?.end.abort();
    await existing?.server.finished;
  }

  /** Closes all sockets at shutdown. Their directories are kept, because containers may have mounted them. */
  async closeAll(): Promise<void> {
    const all = [...this.#open];
    this.#open.clear();
    await Promise.all(all.map(async ([path, { server, end }]) => {
      removeIfExists(path);
      end.abort();
      await server.finished;
    }));
  }
}

interface OpenSocket {
  /** Identifies the instance and the owner that the socket serves. */
  readonly key: string;
  readonly server: Deno.HttpServer;
  readonly end: AbortController;
}

function directoryOf(path: string): string {
  return path.slice(0, path.lastIndexOf("/"));
}

function makeDirectory(path: string, mode: number): void {
  Deno.mkdirSync(path, { recursive: true, mode: 0o700 });
  Deno.chmodSync(path, mode);
}

function socketExists(path: string): boolean {
  try {
    return Deno.lstatSync(path).isSocket === true;
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return false;
    throw error;
  }
}

/** Lets all users traverse a directory, without letting them list it. */
function allowTraversal(directory: string): void {
  const mode = Deno.statSync(directory).mode ?? 0;
  if ((mode & 0o111) !== 0o111) Deno.chmodSync(directory, (mode & 0o777) | 0o111);
}

function removeIfExists(path: string): void {
  try {
    Deno.removeSync(path, { recursive: true });
  } catch (error) {
    if (!(error instanceof Deno.errors.NotFound)) throw error;
  }
}
