import { fail, formatEndpoint } from "../../base/mod.ts";
import type { Endpoint } from "../../ports/mod.ts";

/** An HTTP server on a TCP port, for browsers. */
export interface BrowserServer {
  readonly local: Endpoint;
  /** Stops the server and closes all connections immediately. */
  close(): Promise<void>;
}

/** Serves HTTP to browsers. Port 0 selects a free port. Throws `API_ADDRESS_TAKEN` if the address cannot be bound. */
export function serveBrowsers(
  { host, port }: Endpoint,
  handle: (request: Request) => Promise<Response>,
): BrowserServer {
  const end = new AbortController();
  try {
    const options = { hostname: host, port, signal: end.signal, onListen() {} };
    const server = Deno.serve(options, handle);
    return {
      local: { host, port: server.addr.port },
      async close() {
        end.abort();
        await server.finished;
      },
    };
  } catch (error) {
    const isTaken = error instanceof Deno.errors.AddrInUse;
    const isOurs = !(error instanceof Deno.errors.AddrNotAvailable);
    return fail("API_ADDRESS_TAKEN", {
      what: `Cannot listen at ${formatEndpoint({ host, port })}${
        isTaken ? ": another program uses the port" : ""
      }`,
      ...(!isTaken && { why: isOurs ? (error as Error).message : "This host has no such address" }),
      fix: isTaken
        ? `See which one: ss -ltnp "sport = ${port}". Or use another port: --port`
        : isOurs
        ? "Use another port: --port"
        : "See the addresses of this host: ip address",
    });
  }
}
