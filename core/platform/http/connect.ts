import { fail } from "../../base/mod.ts";

/** Deno resolves a URL's host name even for a Unix socket. With an address, no command waits for a DNS server that is down. */
const authority = "127.0.0.1";

/** A client connection to the agent's Unix socket; see `Connection` in `api/`. */
export interface SocketConnection {
  fetch(address: string, init: RequestInit): Promise<Response>;
  openSocket(
    address: string,
    handlers: { readonly message: (data: unknown) => void; readonly close: () => void },
  ): Promise<WebSocket>;
  close(): void;
}

/** Context for requests and error messages. */
export interface SocketHelp {
  /** The command that starts the agent, suggested if the agent is not running. */
  readonly startCommand: string;
  /** The user who invoked the command, if `sudo` reports one. */
  readonly user?: string;
}

/**
 * Returns a client for the agent's Unix socket, which connects on the first request. A request fails with
 * `API_AGENT_NOT_RUNNING`, `API_SOCKET_FORBIDDEN` or, if it was already sent, `API_CONNECTION_LOST`.
 */
export function connectToSocket(path: string, help: SocketHelp): SocketConnection {
  let opened: Deno.HttpClient | undefined;
  const client = () => opened ??= createSocketClient(path);
  return {
    async fetch(address, init) {
      try {
        const headers = new Headers(init.headers);
        headers.set("accept-encoding", "identity"); // compression only slows down a local connection
        if (help.user) headers.set("khutulun-user", help.user);
        return await fetch(`http://${authority}${address}`, { ...init, headers, client: client() });
      } catch (error) {
        if (init.signal?.aborted) throw error;
        await probe(path, help);
        fail("API_CONNECTION_LOST", {
          what: "The request was interrupted: lost the connection to the agent",
          where: { subject: path },
          why: (error as Error).message,
          fix: "Check the log of the agent, then try again: every command can be repeated",
        });
      }
    },
    async openSocket(address, handlers) {
      const socket = new WebSocket(`ws://${authority}${address}`, { client: client() });
      socket.binaryType = "arraybuffer";
      socket.onmessage = ({ data }) => handlers.message(data);
      socket.onclose = () => handlers.close();
      const opening = Promise.withResolvers<void>();
      socket.onopen = () => opening.resolve();
      socket.onerror = (event) => opening.reject(new Error((event as ErrorEvent).message));
      try {
        await opening.promise;
      } catch (error) {
        await probe(path, help);
        fail("API_CONNECTION_LOST", {
          what: "Cannot open the stream to the agent",
          where: { subject: path },
          why: (error as Error).message,
        });
      }
      return socket;
    },
    close: () => opened?.close(),
  };
}

/**
 * Creates an HTTP client for a Unix socket. Deno treats the socket as a proxy, which `NO_PROXY=*` would disable, so
 * that variable is unset temporarily.
 */
function createSocketClient(path: string): Deno.HttpClient {
  const hidden = ["NO_PROXY", "no_proxy"].map((name) => [name, Deno.env.get(name)] as const);
  try {
    for (const [name] of hidden) Deno.env.delete(name);
    return Deno.createHttpClient({ proxy: { transport: "unix", path } });
  } finally {
    for (const [name, value] of hidden) if (value !== undefined) Deno.env.set(name, value);
  }
}

/** Tries to connect to the socket, and throws a problem that explains a failure. */
async function probe(path: string, help: SocketHelp): Promise<void> {
  try {
    (await Deno.connect({ transport: "unix", path })).close();
  } catch (error) {
    if (
      error instanceof Deno.errors.PermissionDenied || error instanceof Deno.errors.NotCapable
    ) {
      fail("API_SOCKET_FORBIDDEN", {
        what: `Cannot connect to the agent at "${path}": permission denied`,
        why: "Only the user that runs the agent, and root, may use its socket",
        fix: "Run the command as that user, for example with sudo",
      });
    }
    const isStale = error instanceof Deno.errors.ConnectionRefused;
    fail("API_AGENT_NOT_RUNNING", {
      what: `Cannot reach the agent at "${path}": it is not running`,
      why: isStale
        ? "The socket exists, but no agent listens on it: the agent was killed"
        : "The socket does not exist",
      fix: `Start it with: ${help.startCommand}`,
    });
  }
}
