/** Both ends of a forwarded TCP port. A client may end its input, and still read the response. */
import { fail } from "../../base/mod.ts";
import type { AttachedProcess, Endpoint } from "../../ports/mod.ts";

const connectMsMax = 10_000;
const chunkBytes = 64 * 1024;

export interface ForwardedConnection {
  readonly readable: ReadableStream<Uint8Array>;
  readonly writable: WritableStream<Uint8Array>;
  close(): void;
}

/** Deno's own streams close the whole socket when one of them ends. */
function streamsOf(opening: Promise<Deno.TcpConn>): ForwardedConnection {
  let isClosed = false;
  opening.then((socket) => socket.setNoDelay(true)).catch(() => {}); // The streams report a failed connection.
  return {
    readable: new ReadableStream({
      async pull(controller) {
        const [socket, buffer] = [await opening, new Uint8Array(chunkBytes)];
        // A reset ends the stream too.
        const length = await socket.read(buffer).catch(() => null);
        if (length === null) controller.close();
        else controller.enqueue(buffer.subarray(0, length));
      },
    }),
    writable: new WritableStream({
      async write(bytes) {
        for (let at = 0; at < bytes.length;) at += await (await opening).write(bytes.subarray(at));
      },
      close: async () => await (await opening).closeWrite(),
    }),
    close() {
      if (!isClosed) opening.then((socket) => socket.close(), () => {});
      isClosed = true;
    },
  };
}

/** Presents a connection as a process, which prints one line to its standard error when the connection is open. */
export function attachToPort(instance: string, endpoints: readonly Endpoint[]): AttachedProcess {
  const opening = connectToFirst(instance, endpoints);
  const { readable, writable, close } = streamsOf(opening);
  const stderr = new ReadableStream<Uint8Array>({
    async pull(controller) {
      await opening;
      controller.enqueue(new TextEncoder().encode(`${instance}\n`));
      controller.close();
    },
  });
  return { stdin: writable, stdout: readable, stderr, exit: Promise.resolve(0), kill: close };
}

async function connectToFirst(
  instance: string,
  endpoints: readonly Endpoint[],
): Promise<Deno.TcpConn> {
  let why = "";
  for (const { host, port } of endpoints) {
    try {
      return await Deno.connect({
        hostname: host,
        port,
        signal: AbortSignal.timeout(connectMsMax),
      });
    } catch (error) {
      why = `${host}:${port}: ${(error as Error).message}`;
    }
  }
  fail("AGENT_FORWARD", {
    what: `Cannot connect to ${instance}`,
    why,
    fix: "Check the port number. A program in a container must listen on all addresses",
  });
}

/** Listens on the loopback address until `signal` aborts. Port 0 selects a free port. */
export function listenOnLoopback(
  port: number,
  signal: AbortSignal,
): { readonly port: number; readonly connections: AsyncIterable<ForwardedConnection> } {
  let listener: Deno.TcpListener;
  try {
    listener = Deno.listen({ hostname: "127.0.0.1", port });
  } catch (error) {
    fail("API_ADDRESS_TAKEN", {
      what: `Cannot listen on 127.0.0.1:${port}`,
      why: (error as Error).message,
      fix: "Choose another local port with LOCAL:PORT, or any free port with 0:PORT",
    });
  }
  signal.addEventListener("abort", () => listener.close(), { once: true });
  async function* accept(): AsyncIterable<ForwardedConnection> {
    if (signal.aborted) return;
    for await (const socket of listener) yield streamsOf(Promise.resolve(socket));
  }
  return { port: listener.addr.port, connections: accept() };
}
