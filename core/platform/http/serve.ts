import { fail } from "../../base/mod.ts";
import type { Locks } from "../../ports/mod.ts";

const pathBytesMax = 107;

export interface SocketServer {
  /** Stops accepting requests, waits for running requests to finish, and removes the socket. */
  close(): Promise<void>;
}

/**
 * Serves HTTP on a Unix socket in a directory that only its owner can enter.
 *
 * A lock file next to the socket shows whether the socket is in use. A stale socket of a killed agent is replaced. If
 * another agent holds the lock, throws `API_AGENT_RUNNING`.
 */
export async function serveOnSocket(
  path: string,
  handle: (request: Request) => Promise<Response>,
  locks: Locks,
): Promise<SocketServer> {
  if (new TextEncoder().encode(path).length > pathBytesMax) {
    fail("API_SOCKET_PATH", {
      what: `Cannot serve "${path}": the path is longer than ${pathBytesMax} bytes`,
      why: "Linux keeps the path of a Unix socket in 108 bytes (unix(7))",
      fix: "Give the agent a --root with a shorter path",
    });
  }
  makePrivateDirectory(path.slice(0, path.lastIndexOf("/")));
  const lock = await locks.tryLock(`${path}.lock`);
  if (!lock) {
    fail("API_AGENT_RUNNING", {
      what: `Cannot serve "${path}": another agent uses it`,
      why: "One agent runs for each host and root directory",
      fix: "Use the running agent, stop it first, or start this one with another --root",
    });
  }
  try {
    removeSocket(path);
    const server = Deno.serve({ path, onListen() {} }, handle);
    Deno.chmodSync(path, 0o600);
    return {
      async close() {
        await server.shutdown();
        removeSocket(path);
        await lock.release();
      },
    };
  } catch (error) {
    await lock.release();
    throw error;
  }
}

/** Upgrades a request to a WebSocket; see `ApiServerOptions` in `api/`. */
export function upgradeToWebSocket(
  request: Request,
): { readonly socket: WebSocket; readonly response: Response } {
  // Disable Deno's idle timeout, which would disconnect a client that is suspended for 30 s. The kernel reports when a
  // client exits.
  return Deno.upgradeWebSocket(request, { idleTimeout: 0 });
}

function makePrivateDirectory(path: string): void {
  try {
    Deno.mkdirSync(path, { recursive: true, mode: 0o700 });
    Deno.chmodSync(path, 0o700);
  } catch (error) {
    fail("API_SOCKET_FORBIDDEN", {
      what: `Cannot restrict the directory "${path}" to this user`,
      why: (error as Error).message,
      fix: "Run the agent as the user that owns the directory, or start it with another --root",
    });
  }
}

function removeSocket(path: string): void {
  try {
    Deno.removeSync(path);
  } catch (error) {
    if (!(error instanceof Deno.errors.NotFound)) throw error;
  }
}
